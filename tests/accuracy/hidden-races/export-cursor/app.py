"""Exports the orders that have arrived since the last export.

Wrong: it reads the clock for the new cursor after the query. An order that arrives in between is
older than the cursor, so no export ever includes it.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
NOW = """
local clock = redis.call('TIME')
local now = string.format('%d%03d', clock[1], math.floor(clock[2] / 1000))
"""
ADD = NOW + "redis.call('ZADD', KEYS[1], now, ARGV[1])"
EXPORT = """
local since = redis.call('GET', KEYS[1]) or 0
for _, order in ipairs(redis.call('ZRANGEBYSCORE', KEYS[2], since, '+inf')) do
  redis.call('SADD', KEYS[3], order)
end
"""
MOVE_CURSOR = NOW + "redis.call('SET', KEYS[1], now)"


def add_order(number):
    redis("EVAL", ADD, 1, "orders", f"order-{number}")


def export(_):
    if RIGHT:
        redis("EVAL", EXPORT + MOVE_CURSOR, 3, "cursor", "orders", "exported")
    else:
        redis("EVAL", EXPORT, 3, "cursor", "orders", "exported")
        redis("EVAL", MOVE_CURSOR, 1, "cursor")


serve({"/orders": add_order, "/export": export})
