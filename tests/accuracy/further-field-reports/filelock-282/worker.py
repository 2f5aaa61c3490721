"""Refreshes a cache. Two functions lock the same file, and one calls the other."""

import contextlib
import json
import os
import time

from filelock import FileLock

OPTIONS = {"is_singleton": True} if os.environ.get("VARIANT") == "right" else {}
PATH = os.environ.get("LOCK_FILE", "/dev/shm/shared/cache.lock")


def say(event):
    print(json.dumps({event: "cache", "holder": "main"}), flush=True)


@contextlib.contextmanager
def cache_lock():
    say("wants")
    with FileLock(PATH, **OPTIONS).acquire(poll_interval=0.25):
        say("holds")
        try:
            yield
        finally:
            say("releases")


def write_index():
    with cache_lock():
        time.sleep(0.5)


def refresh_cache():
    with cache_lock():
        time.sleep(0.5)
        write_index()


while True:
    refresh_cache()
    time.sleep(3)
