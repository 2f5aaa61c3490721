"""Bills a rented machine. The first period is free, and a heartbeat after its end buys the next.

Wrong: two heartbeats both see that the period has ended, and both charge for the next one.
"""
import os
import time

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
PERIOD_MS = 2000
PRICE = 5
RENEW = """
local began = redis.call('GET', KEYS[1])
if began and ARGV[1] - began < tonumber(ARGV[2]) then return end
redis.call('SET', KEYS[1], ARGV[1])
if began then redis.call('INCRBY', KEYS[2], ARGV[3]) end
"""


def renew(now):
    began = redis("GET", "period-began")
    if began and now - int(began) < PERIOD_MS:
        return
    redis("SET", "period-began", now)
    if began:
        redis("INCRBY", "charged", PRICE)


def heartbeat(_):
    now = int(time.time() * 1000)
    redis("INCR", "heartbeats")
    if RIGHT:
        redis("EVAL", RENEW, 2, "period-began", "charged", now, PERIOD_MS, PRICE)
    else:
        renew(now)


serve({"/heartbeat": heartbeat})
