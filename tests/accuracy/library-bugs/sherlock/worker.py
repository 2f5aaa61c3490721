"""Exports a report in three parts."""

import time

import redis
from sherlock import RedisLock

client = redis.StrictRedis(host="redis")
while True:
    lock = RedisLock("export", client=client, expire=10, timeout=60)
    lock.acquire()
    print('{"holds": "export"}', flush=True)
    for part in range(3):
        if part > 0 and not lock.renew():
            print('{"lost": "export"}', flush=True)
            break
        time.sleep(1)
    else:
        print('{"releases": "export"}', flush=True)
        lock.release()
    time.sleep(1)
