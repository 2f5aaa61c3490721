"""Admits the next visitor whenever a place is free. The board is [admitted, waiting] in JSON.

Wrong: it reads and writes the board without a lock, so two free places admit only one visitor.
"""
import json
import os
import uuid

from mini import redis, release, serve

RIGHT = os.environ.get("VARIANT") == "right"


def admit_next(_):
    token = uuid.uuid4()
    if RIGHT and not redis("SET", "lock:room", token, "NX", "PX", 30000):
        return 409
    try:
        admitted, waiting = json.loads(redis("HGET", "room", "board"))
        if not waiting:
            return 404
        admitted.append(waiting.pop(0))
        redis("HSET", "room", "board", json.dumps([admitted, waiting]))
        redis("INCR", "places:used")
    finally:
        if RIGHT:
            release("lock:room", token)


redis("HSETNX", "room", "board", json.dumps([[1], list(range(2, 101))]))
serve({"/admit": admit_next})
