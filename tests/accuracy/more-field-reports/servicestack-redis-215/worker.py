"""Allocates order numbers. This is a reconstruction of the reported design."""

import os
import time

import redis

FIXED = os.environ.get("VARIANT") == "right"
KEY = "lock:orders"
TIMEOUT = 10
RELEASE = 'if redis.call("GET", KEYS[1]) == ARGV[1] then redis.call("DEL", KEYS[1]) end'

store = redis.Redis.from_url(os.environ.get("REDIS_URL", "redis://redis"))


def now_ms():
    return int(time.time() * 1000)


def has_expired(value):
    return value is not None and int(value) <= now_ms()


def take_over(expiry):
    seen = store.get(KEY)
    return has_expired(seen) and store.getset(KEY, expiry) == seen


def take_over_in_transaction(expiry):
    with store.pipeline() as transaction:
        transaction.watch(KEY)
        if not has_expired(transaction.get(KEY)):
            return False
        transaction.multi()
        transaction.set(KEY, expiry)
        try:
            transaction.execute()
        except redis.WatchError:
            return False
        return True


def acquire():
    recover = take_over_in_transaction if FIXED else take_over
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        expiry = now_ms() + TIMEOUT * 1000 + 1
        if store.setnx(KEY, expiry) or recover(expiry):
            return expiry
        time.sleep(0.2)
    raise TimeoutError("the order lock is busy")


def release(expiry):
    if FIXED:
        store.eval(RELEASE, 1, KEY, expiry)
    else:
        store.delete(KEY)


def allocate_number():
    expiry = acquire()
    print('{"holds": "orders"}', flush=True)
    try:
        time.sleep(0.5)
    finally:
        print('{"releases": "orders"}', flush=True)
        release(expiry)


while True:
    try:
        allocate_number()
    except (redis.RedisError, TimeoutError) as error:
        print(error, flush=True)
    time.sleep(2)
