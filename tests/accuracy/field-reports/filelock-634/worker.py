"""Publishes a snapshot. A child process writes it, so that its memory is returned afterward."""

import os
import sys
import time

from filelock import FileLock

lock = FileLock("/dev/shm/shared/snapshot.lock")


def write_snapshot():
    with open("/dev/shm/shared/snapshot.new", "w") as snapshot:
        snapshot.write(str(time.time()))
    time.sleep(0.5)


def publish_snapshot():
    time.sleep(0.5)
    os.replace("/dev/shm/shared/snapshot.new", "/dev/shm/shared/snapshot")


while True:
    with lock.acquire(poll_interval=0.2):
        print('{"holds": "snapshot"}', flush=True)
        child = os.fork()
        if child == 0:
            write_snapshot()
            sys.exit(0)
        _, status = os.waitpid(child, 0)
        if status == 0:
            publish_snapshot()
        print('{"releases": "snapshot"}', flush=True)
    time.sleep(3)
