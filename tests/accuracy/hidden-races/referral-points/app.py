"""Members get points for a check-in, and for each purchase of a member whom they referred.

Wrong: a check-in reads and writes the points under a lock, which a purchase does not take.
"""
import os
import uuid

from mini import redis, release, serve

RIGHT = os.environ.get("VARIANT") == "right"
REFERRERS = {"1": "2", "2": "3"}


def purchase(member):
    redis("INCR", f"purchases:{member}")
    redis("INCRBY", f"points:{REFERRERS[member]}", 10)


def check_in(member):
    if RIGHT:
        redis("INCRBY", f"points:{member}", 3)
        return 200
    token = uuid.uuid4()
    if not redis("SET", f"lock:member:{member}", token, "NX", "PX", 30000):
        return 409
    try:
        points = int(redis("GET", f"points:{member}"))
        redis("SET", f"points:{member}", points + 3)
    finally:
        release(f"lock:member:{member}", token)


for number in 1, 2, 3:
    redis("SETNX", f"points:{number}", 100)
serve({"/purchase": purchase, "/check-in": check_in})
