"""Arguments: the real number of permits, their lease in seconds, and the declared number."""
import os
import sys
import time

from tiny_redis import connect, say

TAKE = """local time = redis.call('TIME')
local now = time[1] + time[2] / 1e6
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[2]) then return 0 end
return redis.call('ZADD', KEYS[1], now + ARGV[3], ARGV[1])"""
call = connect()
declared = {"permits": int(sys.argv[3])} if sys.argv[3:] else {}
while True:
    token = os.urandom(8).hex()
    say("wants")
    while not call("EVAL", TAKE, 1, "job", token, *sys.argv[1:3]):
        time.sleep(0.2)
    say("holds", **declared)
    time.sleep(1)
    say("releases")
    call("ZREM", "job", token)
    time.sleep(0.3)
