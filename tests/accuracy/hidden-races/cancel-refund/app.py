"""Takes payments for orders and cancels them. Order 1 is a free sample, and order 2 costs 30.

Wrong: a cancellation refunds the amount that it read earlier, and misses a payment in between.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
PRICES = {1: 0, 2: 30}
PAY = """
local is_open = redis.call('HEXISTS', KEYS[1], 'refund') == 0
redis.call('HSET', KEYS[1], 'paid', redis.call('HGET', KEYS[1], is_open and 'price' or 'paid'))
"""
CANCEL = "redis.call('HSETNX', KEYS[1], 'refund', redis.call('HGET', KEYS[1], 'paid'))"


def pay(order):
    redis("EVAL", PAY, 1, f"order:{order}")


def cancel(order):
    key = f"order:{order}"
    if RIGHT:
        redis("EVAL", CANCEL, 1, key)
    else:
        redis("HSETNX", key, "refund", redis("HGET", key, "paid"))


for number, price in PRICES.items():
    redis("HSETNX", f"order:{number}", "price", price)
    redis("HSETNX", f"order:{number}", "paid", 0)
serve({"/pay": pay, "/cancel": cancel})
