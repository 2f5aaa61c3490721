"""One replica leads and schedules jobs. The others stand by until its key expires."""
import os
import socket
import sys
import time

from mini import redis

VARIANT = sys.argv[1]
KEY = "scheduler:leader"
LEASE = 6
MARGIN = 1
ME = os.urandom(8).hex()
RENEW = """
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('EXPIRE', KEYS[1], ARGV[2])"""


def renew():
    if VARIANT == "wrong":
        return redis("SET", KEY, ME, "XX", "EX", LEASE)
    return redis("EVAL", RENEW, 1, KEY, ME, LEASE)


socket.setdefaulttimeout(2)
leading = False
while True:
    asked = time.monotonic()
    granted = renew() if leading else redis("SET", KEY, ME, "NX", "EX", LEASE)
    left = asked + LEASE - MARGIN - time.monotonic()
    if granted and left > 0:
        leading = True
        print('{"holds": "scheduler", "for": %.3f}' % left, flush=True)
    elif leading:
        leading = False
        print('{"lost": "scheduler"}', flush=True)
    time.sleep(1.5)
