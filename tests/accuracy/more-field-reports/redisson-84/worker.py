"""Updates an account under a reentrant lock. This is a reconstruction of the reported design."""

import contextlib
import json
import os
import time
import uuid

import redis

FIXED = os.environ.get("VARIANT") == "right"
KEY = "lock:account"
LEASE_MS = 10_000
OWNER = str(uuid.uuid4())
RELEASE = """
local owner, depth = string.match(redis.call("GET", KEYS[1]) or "", "(.+):(%d+)")
if owner ~= ARGV[1] then return 0 end
if depth == "1" then return redis.call("DEL", KEYS[1]) end
return redis.call("SET", KEYS[1], owner .. ":" .. (depth - 1), "KEEPTTL")
"""

store = redis.Redis.from_url(os.environ.get("REDIS_URL", "redis://redis"), decode_responses=True)


def say(event):
    print(json.dumps({event: "account", "holder": "main"}), flush=True)


def reenter(connection):
    owner, _, depth = (connection.get(KEY) or "").partition(":")
    if owner != OWNER:
        return False
    if FIXED:
        connection.multi()
    connection.psetex(KEY, LEASE_MS, f"{OWNER}:{int(depth) + 1}")
    return True


def try_acquire():
    if store.set(KEY, f"{OWNER}:1", nx=True, px=LEASE_MS):
        return True
    if FIXED:
        return store.transaction(reenter, KEY, value_from_callable=True)
    return reenter(store)


@contextlib.contextmanager
def account_lock():
    while not try_acquire():
        time.sleep(0.5)
    say("holds")
    try:
        yield
    finally:
        say("releases")
        store.eval(RELEASE, 1, KEY, OWNER)


def add_ledger_entry():
    with account_lock():
        time.sleep(0.5)


def charge_account():
    with account_lock():
        time.sleep(1)
        add_ledger_entry()


while True:
    try:
        charge_account()
    except redis.RedisError as error:
        print(error, flush=True)
    time.sleep(3)
