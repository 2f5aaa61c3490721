"""Manages an API key. To revoke it, the application sets its end to the current time.

Wrong: a rename saves the whole record, as an ORM does, and so undoes a revocation in between.
"""
import os
import time

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
YEAR_2040 = 2208988800


def rename(number):
    if RIGHT:
        redis("HSET", "apikey", "label", f"server {number}")
        return
    valid_until = redis("HGET", "apikey", "valid_until")
    redis("HSET", "apikey", "label", f"server {number}", "valid_until", valid_until)


def revoke(_):
    redis("HSET", "apikey", "valid_until", int(time.time()))


redis("HSETNX", "apikey", "label", "laptop")
redis("HSETNX", "apikey", "valid_until", YEAR_2040)
serve({"/rename": rename, "/revoke": revoke})
