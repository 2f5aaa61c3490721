"""Needs three of five servers in one attempt. A failed attempt keeps its keys, unless "undo"."""
import os
import sys
import time

from tiny_redis import connect, say

DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
servers = [connect(f"redis-{n}") for n in range(1, 6)]


def release(token):
    for call in servers:
        call("EVAL", DROP, 1, "job", token)


while True:
    token = os.urandom(8).hex()
    say("wants")
    while sum(call("SET", "job", token, "NX", "PX", 5000) for call in servers) < 3:
        if "undo" in sys.argv:
            release(token)
        time.sleep(0.2)
    say("holds")
    time.sleep(1)
    say("releases")
    release(token)
    time.sleep(0.3)
