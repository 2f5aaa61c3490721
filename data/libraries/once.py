"""The work of worker.py, once: for commands that run another under their lock."""
import os

from worker import change

# `etcdctl lock` passes its fencing token in this variable.
revision = os.environ.get("ETCD_LOCK_REV")
change(token=int(revision) if revision else None)
