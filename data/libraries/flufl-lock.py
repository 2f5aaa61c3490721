# Library: flufl.lock
# Install: pypi flufl.lock==10.0.0
# Service: none
# Source:  https://gitlab.com/warsaw/flufl.lock
# Claims:  lease
# Lease:   measured
# Report:  flufl-lock 10.0.0
#
# A waiter breaks a lock only 10 s after it has expired.
from flufl.lock import Lock

from worker import change, repeat


def once() -> None:
    with Lock("/dev/shm/shared/job.lock", lifetime=10) as lock:
        change(lambda: lock.is_locked)


repeat(once)
