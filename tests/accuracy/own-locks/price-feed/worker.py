"""Imports the price feed once. The lock's value is its deadline, taken over with GETSET."""
import os
import socket
import sys
import time

from mini import redis, release

VARIANT = sys.argv[1]
KEY = "lock:price-feed"
LEASE_MS = 8000
NOW = "local t = redis.call('TIME') return t[1] * 1000 + math.floor(t[2] / 1000)"


def stamp(now):
    return f"{now + LEASE_MS}:{os.urandom(6).hex()}"


def acquire():
    while True:
        seen = redis("GET", KEY)
        now = redis("EVAL", NOW, 0)
        mine = stamp(now)
        if seen is None:
            if redis("SETNX", KEY, mine):
                return mine
            continue
        left = int(seen.split(":")[0]) - now
        # A deadline far in the future means that the server's clock was set back.
        if 0 < left <= 2 * LEASE_MS:
            time.sleep(min(left, 700) / 1000)
            continue
        previous = redis("GETSET", KEY, mine)
        if VARIANT == "wrong" or previous in (seen, None):
            return mine


socket.setdefaulttimeout(3)
value = acquire()
print('{"holds": "price-feed"}', flush=True)
time.sleep(1.5)
print('{"releases": "price-feed"}', flush=True)
release(KEY, value)
time.sleep(2)  # Sends the summary, which needs no lock.
