"""Elects a worker to fill each build's queue. This is a reconstruction of the reported design."""

import json
import os
import sys
import time
import uuid

import redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry

FIXED = os.environ.get("VARIANT") == "right"
WORKER = uuid.uuid4().hex
BUILD_PERIOD = 10
LEADER_TIMEOUT = 30
TESTS = ["cart_test", "checkout_test", "search_test"]

store = redis.Redis.from_url(
    os.environ.get("REDIS_URL", "redis://redis"),
    decode_responses=True,
    socket_timeout=2,
    retry=Retry(ConstantBackoff(0.5), retries=-1),
    retry_on_error=[redis.ConnectionError, redis.TimeoutError],
)


def say(event, build):
    print(json.dumps({event: f"{build}:leader"}), flush=True)


def elect(build):
    key = f"{build}:status"
    if not FIXED:
        return store.setnx(key, "setup")
    claim = f"setup:{WORKER}"
    _, status = store.pipeline(transaction=False).set(key, claim, nx=True).get(key).execute()
    return status == claim


def fill_queue(build):
    time.sleep(1)
    transaction = store.pipeline()
    transaction.sadd(f"{build}:tests", *TESTS).expire(f"{build}:tests", 8 * 3600)
    transaction.set(f"{build}:status", "ready", ex=8 * 3600)
    transaction.execute()


def wait_for_leader(build):
    for _ in range(LEADER_TIMEOUT):
        if store.get(f"{build}:status") == "ready":
            return
        time.sleep(1)
    sys.exit(f"{build}: no leader filled the queue in {LEADER_TIMEOUT} s")


def join(build):
    say("wants", build)
    if elect(build):
        say("holds", build)
        fill_queue(build)
        say("releases", build)
    else:
        say("failed", build)
        wait_for_leader(build)


while True:
    join(f"build:{int(time.time() // BUILD_PERIOD)}")
    time.sleep(BUILD_PERIOD - time.time() % BUILD_PERIOD)
