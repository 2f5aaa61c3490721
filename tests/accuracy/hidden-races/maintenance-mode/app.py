"""Makes the shop read-only while it imports a product.

Wrong: each import restores the mode that it found. If the import that began first also ends first,
the other one restores the read-only mode, and the shop stays closed.
"""
import os
from contextlib import contextmanager

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
ENTER = "redis.call('INCR', KEYS[1]) redis.call('SET', KEYS[2], 'read-only')"
LEAVE = "if redis.call('DECR', KEYS[1]) == 0 then redis.call('SET', KEYS[2], 'open') end"


@contextmanager
def counted_read_only():
    redis("EVAL", ENTER, 2, "imports", "mode")
    try:
        yield
    finally:
        redis("EVAL", LEAVE, 2, "imports", "mode")


@contextmanager
def restored_read_only():
    previous = redis("GET", "mode")
    redis("SET", "mode", "read-only")
    try:
        yield
    finally:
        redis("SET", "mode", previous)


def import_product(number):
    with counted_read_only() if RIGHT else restored_read_only():
        redis("SADD", "products", number)


redis("SET", "mode", "open")
serve({"/import": import_product})
