"""Stores a product's price, and copies it to the search service.

Wrong: the earlier price can reach the search service last, and then stays there.
"""
import http.client
import json
import os
import uuid

from mini import redis, release, serve

RIGHT = os.environ.get("VARIANT") == "right"


def update_index(price):
    search = http.client.HTTPConnection(os.environ.get("SEARCH_HOST", "search"))
    search.request("PUT", "/products/1", json.dumps({"price": price}))
    search.getresponse().read()
    search.close()


def set_price(query):
    token = uuid.uuid4()
    if RIGHT and not redis("SET", "lock:price", token, "NX", "PX", 30000):
        return 409
    try:
        redis("SET", "price", query)
        update_index(int(query))
    finally:
        if RIGHT:
            release("lock:price", token)


serve({"/price": set_price})
