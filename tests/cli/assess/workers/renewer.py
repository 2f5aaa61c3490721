"""Renews a 2 s lease after 1.6 s of its 2.4 s of work, so only 0.4 s of it remain then."""
import os
import time

from tiny_redis import connect, say

IF_OWNER = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call({}) or 0"
call = connect()

while True:
    token = os.urandom(8).hex()
    if call("SET", "job", token, "NX", "PX", 2000):
        say("holds")
        time.sleep(1.6)
        if call("EVAL", IF_OWNER.format("'PEXPIRE', KEYS[1], 2000"), 1, "job", token):
            time.sleep(0.8)
        say("releases")
        call("EVAL", IF_OWNER.format("'DEL', KEYS[1]"), 1, "job", token)
    time.sleep(0.05)
