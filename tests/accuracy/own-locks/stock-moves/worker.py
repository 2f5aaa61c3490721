"""Locks two warehouses with MSETNX, and runs one stock move in a child process."""
import os
import random
import socket
import subprocess
import sys
import time

from mini import redis

VARIANT = sys.argv[1]
LOCK = """
if redis.call('MSETNX', KEYS[1], ARGV[1], KEYS[2], ARGV[1]) == 0 then return 0 end
for _, key in ipairs(KEYS) do redis.call('EXPIRE', key, 10) end
return 1"""
UNLOCK = """
for _, key in ipairs(KEYS) do
  if redis.call('GET', key) == ARGV[1] then redis.call('DEL', key) end
end
return 0"""
MOVE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "move.py")


def run(warehouses, seconds):
    child = subprocess.Popen([sys.executable, "-S", MOVE, str(seconds), *warehouses])
    for _ in range(10):
        time.sleep(0.25)
        if child.poll() is not None:
            return child
    print("The move takes too long.", flush=True)
    if VARIANT != "wrong":
        child.kill()
        child.wait()
    return child


socket.setdefaulttimeout(3)
number = redis("INCR", "moves:next")
keys = random.sample(["north", "south", "west"], 2)
me = os.urandom(8).hex()
while not redis("EVAL", LOCK, 2, *keys, me):
    time.sleep(random.uniform(0.4, 0.9))
job = run(keys, 5 if number % 5 == 0 else 1)
redis("EVAL", UNLOCK, 2, *keys, me)
job.wait()
time.sleep(2)  # Prints the delivery note, which needs no lock.
