"""A counter whose status is decided by DESIGN. The other variables must not change that status."""

import os
import time

from mini import redis, release, serve

SCALE = int(os.environ["SCALE"])


def add_one():
    balance = int(redis("GET", "balance") or 0)
    time.sleep(0.02 * SCALE)
    redis("SET", "balance", balance + 1)


def under_lock(is_atomic):
    token = os.urandom(8).hex()
    lease = 2000 * SCALE
    if not redis("SET", "lock", token, "NX", *(["PX", lease] if is_atomic else [])):
        return 409
    if not is_atomic:
        redis("PEXPIRE", "lock", lease)
    try:
        add_one()
    finally:
        release("lock", token)
    return 200


DESIGNS = {
    "atomic": lambda: redis("INCR", "balance") and 200,
    "no-lock": add_one,
    "lease": lambda: under_lock(is_atomic=True),
    "late-expiry": lambda: under_lock(is_atomic=False),
}


def deposit(_):
    redis("INCR", "requests")
    if "CACHE" in os.environ and redis("GET", "page") is None:
        redis("SET", "page", "text", "NX", "EX", int(os.environ["CACHE"]) * SCALE)
    if "RACE" in os.environ:
        redis("SET", "hits", int(redis("GET", "hits") or 0) + 1)
    return DESIGNS[os.environ["DESIGN"]]()


serve({"/deposit": deposit})
