"""Migrates files under a renewed lock. This is a reconstruction of the reported design."""

import contextlib
import secrets
import threading
import time

import redis

LEASE_MS = 20_000
KEY = "locks:migration"
IF_OWNER = 'if redis.call("get", KEYS[1]) == ARGV[1] then return {} else return 0 end'
EXTEND = IF_OWNER.format('redis.call("pexpire", KEYS[1], ARGV[2])')
RELEASE = IF_OWNER.format('redis.call("del", KEYS[1])')

store = redis.Redis(host="redis", socket_timeout=3)


def keep_extending(token, done):
    while not done.wait(LEASE_MS / 3000):
        with contextlib.suppress(redis.RedisError):
            store.eval(EXTEND, 1, KEY, token, LEASE_MS)


@contextlib.contextmanager
def long_operation():
    token = secrets.token_hex(8)
    while not store.set(KEY, token, nx=True, px=LEASE_MS):
        time.sleep(0.5)
    done = threading.Event()
    threading.Thread(target=keep_extending, args=(token, done), daemon=True).start()
    try:
        yield
    finally:
        done.set()
        store.eval(RELEASE, 1, KEY, token)


while True:
    try:
        with long_operation():
            print('{"holds": "migration"}', flush=True)
            time.sleep(25)
            print('{"releases": "migration"}', flush=True)
    except redis.RedisError as error:
        print(error, flush=True)
    time.sleep(5)
