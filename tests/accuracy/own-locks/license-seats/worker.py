"""Runs a solver that has two licenses. A Redis list has one entry for each free seat."""
import os
import random
import socket
import sys
import time

from mini import redis

VARIANT = sys.argv[1]
TAKE = """
if redis.call('SETNX', 'seats:created', 1) == 1 then
  redis.call('RPUSH', 'seats:free', 'seat', 'seat')
end
for _, user in ipairs(redis.call('SMEMBERS', 'seats:users')) do
  if redis.call('EXISTS', 'seats:alive:' .. user) == 0 then
    redis.call('SREM', 'seats:users', user)
    redis.call('RPUSH', 'seats:free', 'seat')
  end
end
if not redis.call('LPOP', 'seats:free') then return 0 end
redis.call('SADD', 'seats:users', ARGV[1])
redis.call('SET', 'seats:alive:' .. ARGV[1], 1, 'EX', 8)
return 1"""
GIVE_BACK = """
redis.call('DEL', 'seats:alive:' .. ARGV[1])
local removed = redis.call('SREM', 'seats:users', ARGV[1])
if %s then redis.call('RPUSH', 'seats:free', 'seat') end
return removed""" % ("true" if VARIANT == "wrong" else "removed == 1")


def give_back(user):
    for _ in range(3):
        try:
            return redis("EVAL", GIVE_BACK, 0, user)
        except OSError:
            time.sleep(0.3)


socket.setdefaulttimeout(3)
while True:
    me = os.urandom(8).hex()
    while not redis("EVAL", TAKE, 0, me):
        time.sleep(random.uniform(0.4, 0.9))
    print('{"holds": "seats", "permits": 2}', flush=True)
    time.sleep(2)
    print('{"releases": "seats"}', flush=True)
    give_back(me)
    time.sleep(random.uniform(1, 2.5))
