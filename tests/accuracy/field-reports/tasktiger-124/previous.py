"""Serves a single-worker queue. This is a reconstruction of the version before the change."""

import time

import redis

store = redis.Redis(host="redis")

while True:
    lock = store.lock("t:qlock:mailbox", timeout=60)
    if lock.acquire(blocking=False):
        print('{"holds": "mailbox"}', flush=True)
        time.sleep(1)
        print('{"releases": "mailbox"}', flush=True)
        lock.release()
    time.sleep(1)
