"""Accepts each order once, and lists it in one of four shards of an index.

Wrong: it reads and writes the whole shard, so two orders of one shard can overwrite each other.
"""
import json
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
SHARDS = 4
APPEND = """
local orders = cjson.decode(redis.call('GET', KEYS[1]))
table.insert(orders, tonumber(ARGV[1]))
redis.call('SET', KEYS[1], cjson.encode(orders))
"""


def add_order(query):
    number = int(query)
    if not redis("SADD", "orders", number):
        return 409
    shard = f"index:{number % SHARDS}"
    if RIGHT:
        redis("EVAL", APPEND, 1, shard, number)
    else:
        redis("SET", shard, json.dumps(json.loads(redis("GET", shard)) + [number]))


for index in range(SHARDS):
    redis("SETNX", f"index:{index}", "[]")
serve({"/orders": add_order})
