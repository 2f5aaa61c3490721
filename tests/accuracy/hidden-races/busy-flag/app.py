"""Adds payments to a cash register. A request waits while the register is busy.

Wrong: it checks the flag and sets it in two commands, so two requests can both enter.
"""
import os
import time

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"


def enter():
    if RIGHT:
        while not redis("HSETNX", "register", "busy", 1):
            time.sleep(0.1)
        return
    while redis("HGET", "register", "busy"):
        time.sleep(0.1)
    redis("HSET", "register", "busy", 1)


def pay(amount):
    enter()
    try:
        total = int(redis("GET", "total") or 0)
        redis("SET", "total", total + int(amount))
    finally:
        redis("HDEL", "register", "busy")


serve({"/pay": pay})
