"""Renews every 50 ms, and stops when that fails. A waiter tries much less often."""
import os
import time

from tiny_redis import connect, say

IF_OWNER = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call({}) or 0"
call = connect()

while True:
    token = os.urandom(8).hex()
    if call("SET", "job", token, "NX", "PX", 2000):
        say("holds")
        for _ in range(30):
            time.sleep(0.05)
            if not call("EVAL", IF_OWNER.format("'PEXPIRE', KEYS[1], 2000"), 1, "job", token):
                break
        say("releases")
        call("EVAL", IF_OWNER.format("'DEL', KEYS[1]"), 1, "job", token)
    time.sleep(0.68)
