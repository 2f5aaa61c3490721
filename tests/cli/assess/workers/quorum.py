"""Needs the given number of five servers. With "repair", it uses SETNX and EXPIRE on one."""
import os
import random
import sys
import time

from tiny_redis import connect, say

DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
repairs = "repair" in sys.argv
servers = [connect()] if repairs else [connect(f"redis-{n}") for n in range(1, 6)]


def take(call, token):
    if not repairs:
        return call("SET", "job", token, "NX", "PX", 1500)
    won = call("SETNX", "job", token)
    if won or call("TTL", "job") == -1:
        call("EXPIRE", "job", 4)
    return won


while True:
    token = os.urandom(8).hex()
    if sum(take(call, token) for call in random.sample(servers, len(servers))) >= int(sys.argv[1]):
        say("holds")
        time.sleep(1)
        say("releases")
    for call in servers:
        call("EVAL", DROP, 1, "job", token)
    time.sleep(random.uniform(0.1, 0.4))
