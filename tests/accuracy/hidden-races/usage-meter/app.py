"""Counts API calls. A timer in each replica moves the pending calls to the bill.

Wrong: the timer reads the counter and resets it in two commands, so it loses the calls in between.
"""
import os
import threading
import time

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"


def call(_):
    redis("INCR", "usage:pending")


def flush():
    if RIGHT:
        pending = redis("GETSET", "usage:pending", 0)
    else:
        pending = redis("GET", "usage:pending")
        redis("SET", "usage:pending", 0)
    redis("INCRBY", "usage:billed", pending or 0)


def flush_forever():
    while True:
        time.sleep(1)
        flush()


threading.Thread(target=flush_forever, daemon=True).start()
serve({"/call": call})
