"""Updates a search index."""

import time

from ilock import ILock

while True:
    with ILock("index", lock_directory="/dev/shm/shared"):
        print('{"holds": "index"}', flush=True)
        time.sleep(1)
        print('{"releases": "index"}', flush=True)
    time.sleep(1)
