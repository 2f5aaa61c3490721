"""Compacts an archive."""

import time

import portalocker

lock = portalocker.TemporaryFileLock(
    "/dev/shm/shared/archive.lock", timeout=60, fail_when_locked=False
)
while True:
    with lock:
        print('{"holds": "archive"}', flush=True)
        time.sleep(1)
        print('{"releases": "archive"}', flush=True)
    time.sleep(1)
