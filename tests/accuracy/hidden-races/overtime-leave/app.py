"""Records overtime, and converts all of it to hours of leave.

Wrong: two conversions can read the same overtime, and then both grant it.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
MOVE = "redis.call('DECRBY', KEYS[1], ARGV[1]) redis.call('INCRBY', KEYS[2], ARGV[1])"
CONVERT = """
local hours = redis.call('GET', KEYS[1])
redis.call('DECRBY', KEYS[1], hours)
redis.call('INCRBY', KEYS[2], hours)
"""


def add_shift(_):
    redis("INCRBY", "overtime", 4)


def convert(_):
    redis("INCR", "conversions")
    if RIGHT:
        redis("EVAL", CONVERT, 2, "overtime", "leave")
        return
    hours = redis("GET", "overtime")
    redis("EVAL", MOVE, 2, "overtime", "leave", hours)


redis("SETNX", "overtime", 0)
redis("SETNX", "leave", 80)
serve({"/shifts": add_shift, "/convert": convert})
