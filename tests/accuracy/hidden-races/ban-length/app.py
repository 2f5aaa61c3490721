"""Blocks abusive clients. Each call renews a block, and a moderator can extend it to a day.

Wrong: a call reads the TTL and then sets it. A ban in between is cut to 15 minutes.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
SHORT_BLOCK = 900
BAN = 86400
RENEW = """
local left = redis.call('TTL', KEYS[1])
if left >= 0 and left < tonumber(ARGV[1]) then redis.call('EXPIRE', KEYS[1], ARGV[1]) end
return left
"""


def is_blocked(client):
    key = f"blocked:{client}"
    if RIGHT:
        return redis("EVAL", RENEW, 1, key, SHORT_BLOCK) >= 0
    left = redis("TTL", key)
    if 0 <= left < SHORT_BLOCK:
        redis("EXPIRE", key, SHORT_BLOCK)
    return left >= 0


def call(client):
    if is_blocked(client):
        return 429
    redis("INCR", "calls")


def ban(client):
    redis("SET", f"blocked:{client}", "abuse", "EX", BAN)


redis("SET", "blocked:crawler", "abuse", "EX", 300)
serve({"/call": call, "/ban": ban})
