"""Attaches reports to an incident, which is due at the earliest deadline of any report.

Wrong: it reads the due time and then writes the minimum, so it can overwrite an earlier deadline.
"""
import os
import time

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
HOURS = {"low": 72, "normal": 24, "high": 4, "urgent": 1}
LOWER = "redis.call('SET', KEYS[1], math.min(redis.call('GET', KEYS[1]), ARGV[1]))"


def report(severity):
    deadline = int(time.time()) + HOURS[severity] * 3600
    if RIGHT:
        redis("EVAL", LOWER, 1, "due", deadline)
    else:
        redis("SET", "due", min(int(redis("GET", "due")), deadline))


redis("SET", "due", int(time.time()) + 8 * 3600)
serve({"/reports": report})
