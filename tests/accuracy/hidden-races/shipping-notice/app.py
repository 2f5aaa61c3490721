"""Marks an order as shipped. A push gateway sends each published notice to the customer.

Wrong: two requests can both pass the check, and the customer gets two notices.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"


def ship(order):
    key = f"order:{order}"
    if RIGHT:
        is_new = redis("HSETNX", key, "shipped", 1)
    else:
        is_new = not redis("HGET", key, "shipped")
        if is_new:
            redis("HSET", key, "shipped", 1)
    if is_new:
        redis("PUBLISH", "notices", f"Order {order} is on its way")


serve({"/ship": ship})
