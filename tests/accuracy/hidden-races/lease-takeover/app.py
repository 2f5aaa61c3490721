"""Adds donations under a lease. It starts with an expired lease that a crashed server has left.

Wrong: it checks the lease's end and deletes the lease separately, so it can delete a new one.
"""
import os
import time

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
LEASE_SECONDS = 600
STATISTICS = ("all", "web", "card", "euro", "europe", "germany", "berlin", "desktop", "firefox",
              "newsletter", "winter", "anonymous")
DELETE_IF_SAME = """
if redis.call('HGET', KEYS[1], 'lease') == ARGV[1] then redis.call('HDEL', KEYS[1], 'lease') end
"""


def acquire():
    while not redis("HSETNX", "campaign", "lease", int(time.time()) + LEASE_SECONDS):
        end = redis("HGET", "campaign", "lease")
        if end is None or int(end) > time.time():
            time.sleep(0.1)
        elif RIGHT:
            redis("EVAL", DELETE_IF_SAME, 1, "campaign", end)
        else:
            redis("HDEL", "campaign", "lease")


def donate(amount):
    for name in STATISTICS:
        redis("INCR", f"donations:{name}")
    acquire()
    try:
        redis("SET", "raised", int(redis("GET", "raised")) + int(amount))
    finally:
        redis("HDEL", "campaign", "lease")


if redis("SETNX", "raised", 0):
    redis("HSET", "campaign", "lease", 1)
serve({"/donate": donate})
