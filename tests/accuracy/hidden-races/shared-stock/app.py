"""Sells three products. Product 3 is product 2 in gift wrap, so both use the same stock.

Wrong: the lock is named after the product, and not after the stock that it protects.
"""
import os
import uuid

from mini import redis, release, serve

RIGHT = os.environ.get("VARIANT") == "right"
ARTICLES = {"1": "1", "2": "2", "3": "2"}


def buy(product):
    article = ARTICLES[product]
    lock, token = f"lock:{article if RIGHT else product}", uuid.uuid4()
    if not redis("SET", lock, token, "NX", "PX", 30000):
        return 409
    try:
        stock = int(redis("GET", f"stock:{article}"))
        if stock == 0:
            return 410
        redis("SET", f"stock:{article}", stock - 1)
    finally:
        release(lock, token)


for number in 1, 2:
    redis("SETNX", f"stock:{number}", 900)
serve({"/buy": buy})
