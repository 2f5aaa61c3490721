"""Charges a fee for each declined payment. A single scheduler adds interest to the debt.

Wrong: the interest is a read and a write, so it overwrites a fee in between.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
FEE = 500
ADD_INTEREST = "redis.call('INCRBY', KEYS[1], math.floor(redis.call('GET', KEYS[1]) / 100))"


def pay(kind):
    if kind == "uncovered":
        redis("INCRBY", "debt", FEE)
        return 402
    redis("INCR", "payments")


def add_interest(_):
    if RIGHT:
        redis("EVAL", ADD_INTEREST, 1, "debt")
        return
    debt = int(redis("GET", "debt"))
    redis("SET", "debt", debt + debt // 100)


redis("SETNX", "debt", 20000)
serve({"/pay": pay, "/interest": add_interest})
