"""Counts likes. The wrong variant reads and writes the counter in two commands."""
import os
from wsgiref.simple_server import make_server

import redis

cache = redis.from_url(os.environ["CACHE_URL"])


def like(request, respond):
    if os.environ["VARIANT"] == "right":
        cache.incr("likes")
    else:
        cache.set("likes", int(cache.get("likes") or 0) + 1)
    respond("204 No Content", [])
    return []


make_server("", 8000, like).serve_forever()
