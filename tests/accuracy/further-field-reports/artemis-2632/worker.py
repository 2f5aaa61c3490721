"""Scans a host from forked processes. This is a reconstruction of the reported design."""

import contextlib
import multiprocessing
import os
import threading
import time
import uuid

import redis

FIXED = os.environ.get("VARIANT") == "right"
LEASE = 10
SCAN_TIME = 15
PROCESSES = 2
IF_OWNER = 'if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call({}) end'
RENEW = IF_OWNER.format('"EXPIRE", KEYS[1], ARGV[2]')
RELEASE = IF_OWNER.format('"DEL", KEYS[1]')

store = redis.Redis.from_url(os.environ.get("REDIS_URL", "redis://redis"), socket_timeout=2)
held = {}


def renew_locks():
    while True:
        time.sleep(2)
        for key, owner in held.copy().items():
            try:
                store.eval(RENEW, 1, key, owner, LEASE)
            except redis.RedisError as error:
                print(error, flush=True)


def start_heartbeat():
    held.clear()
    threading.Thread(target=renew_locks, daemon=True).start()


@contextlib.contextmanager
def host_lock(key):
    owner = uuid.uuid4().hex
    while not store.set(key, owner, nx=True, ex=LEASE):
        time.sleep(1)
    held[key] = owner
    try:
        yield
    finally:
        del held[key]
        store.eval(RELEASE, 1, key, owner)


def scan_forever():
    while True:
        try:
            with host_lock("lock:host"):
                print('{"holds": "host"}', flush=True)
                time.sleep(SCAN_TIME)
                print('{"releases": "host"}', flush=True)
        except redis.RedisError as error:
            print(error, flush=True)
        time.sleep(5)


start_heartbeat()
if FIXED:
    os.register_at_fork(after_in_child=start_heartbeat)
scanners = [
    multiprocessing.get_context("fork").Process(target=scan_forever) for _ in range(PROCESSES)
]
for scanner in scanners:
    scanner.start()
for scanner in scanners:
    scanner.join()
