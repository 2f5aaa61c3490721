"""Calls a partner's API, which allows one request at a time."""

import time

from limiters import MaxSleepExceededError, SyncSemaphore
from redis import Redis

limiter = SyncSemaphore(
    name="partner",
    capacity=1,
    max_sleep=30,
    expiry=5,
    connection=Redis.from_url("redis://redis:6379"),
)
while True:
    print('{"wants": "partner"}', flush=True)
    try:
        with limiter:
            print('{"holds": "partner"}', flush=True)
            time.sleep(1)
            print('{"releases": "partner"}', flush=True)
    except MaxSleepExceededError:
        print('{"failed": "partner"}', flush=True)
    time.sleep(1)
