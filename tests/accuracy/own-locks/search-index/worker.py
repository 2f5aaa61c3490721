"""Rebuilds the search index. The client that raises a counter to 1 has the lock."""
import os
import random
import socket
import sys
import time

from mini import redis

VARIANT = sys.argv[1]
KEY = "index:gate"
ENTER = """
local attempts = redis.call('HINCRBY', KEYS[1], 'attempts', 1)
if attempts == 1 then redis.call('HSET', KEYS[1], 'owner', ARGV[1]) end
redis.call('EXPIRE', KEYS[1], 6%s)
return attempts""" % ("" if VARIANT == "wrong" else ", 'NX'")
LEAVE = """
if redis.call('HGET', KEYS[1], 'owner') == ARGV[1] then redis.call('DEL', KEYS[1]) end
return 0"""

socket.setdefaulttimeout(3)
while True:
    owner = os.urandom(8).hex()
    while redis("EVAL", ENTER, 1, KEY, owner) != 1:
        time.sleep(random.uniform(0.5, 1.2))
    print('{"holds": "index"}', flush=True)
    time.sleep(1.2)
    print('{"releases": "index"}', flush=True)
    redis("EVAL", LEAVE, 1, KEY, owner)
    time.sleep(random.uniform(2, 4))
