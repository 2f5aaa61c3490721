"""Settles invoices in a thread for each job. This is a reconstruction of the reported design."""

import os
import threading
import time
import uuid

import redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry

FIXED = os.environ.get("VARIANT") == "right"
LEASE_MS = 30_000
ACQUIRE = """
local key, owner = KEYS[1], ARGV[1]
if redis.call("EXISTS", key) == 1 and redis.call("HEXISTS", key, owner) == 0 then return 0 end
redis.call("HINCRBY", key, owner, 1)
return redis.call("PEXPIRE", key, ARGV[2])
"""
RENEW = """
if redis.call("HEXISTS", KEYS[1], ARGV[1]) == 0 then return 0 end
return redis.call("PEXPIRE", KEYS[1], ARGV[2])
"""
RELEASE = """
local key, owner = KEYS[1], ARGV[1]
if redis.call("HEXISTS", key, owner) == 0 then return 0 end
local depth = redis.call("HINCRBY", key, owner, -1)
if depth > 0 then redis.call("PEXPIRE", key, ARGV[2]) else redis.call("DEL", key) end
return depth
"""

store = redis.Redis.from_url(
    os.environ.get("REDIS_URL", "redis://redis"),
    socket_timeout=3,
    retry=Retry(ConstantBackoff(1.5), 3),
    retry_on_error=[redis.TimeoutError, redis.ConnectionError],
)


class Lock:
    """One thread's handle of a reentrant lock, which a watchdog renews."""

    def __init__(self, key):
        self.key = key
        self.owner = str(uuid.uuid4())
        self.depth = 0
        self.done = threading.Event()

    def call(self, script):
        return store.eval(script, 1, self.key, self.owner, LEASE_MS)

    def keep_renewing(self, done):
        while not done.wait(LEASE_MS / 3000) and self.call(RENEW):
            pass

    def __enter__(self):
        while not self.call(ACQUIRE):
            time.sleep(0.5)
        self.depth += 1
        if self.depth == 1:
            self.done = threading.Event()
            threading.Thread(target=self.keep_renewing, args=(self.done,), daemon=True).start()

    def __exit__(self, *_):
        self.depth -= 1
        remaining = 0
        try:
            remaining = self.call(RELEASE)
        finally:
            if (self.depth if FIXED else remaining) == 0:
                self.done.set()


def settle_invoices():
    try:
        with Lock("invoices"):
            print('{"holds": "invoices"}', flush=True)
            time.sleep(1)
            print('{"releases": "invoices"}', flush=True)
    except redis.RedisError as error:
        print(error, flush=True)


while True:
    job = threading.Thread(target=settle_invoices)
    job.start()
    job.join()
    time.sleep(3)
