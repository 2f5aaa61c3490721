"""Moves money between two accounts, and stores encrypted backups of both balances.

Wrong: a backup reads the balances separately, so it counts a transfer in between twice.
"""
import hashlib
import json
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
KEY = b"example backup key"
TRANSFER = "redis.call('DECRBY', KEYS[1], ARGV[1]) redis.call('INCRBY', KEYS[2], ARGV[1])"
READ_BOTH = "return table.concat(redis.call('MGET', KEYS[1], KEYS[2]), ' ')"


def encrypt(text):
    nonce = os.urandom(12)
    stream = hashlib.shake_256(KEY + nonce).digest(len(text))
    return (nonce + bytes(a ^ b for a, b in zip(text.encode(), stream))).hex()


def transfer(amount):
    redis("EVAL", TRANSFER, 2, "checking", "savings", int(amount))


def back_up(number):
    if RIGHT:
        checking, savings = redis("EVAL", READ_BOTH, 2, "checking", "savings").split()
    else:
        checking, savings = redis("GET", "checking"), redis("GET", "savings")
    balances = {"checking": int(checking), "savings": int(savings)}
    redis("SET", f"backup:{number}", encrypt(json.dumps(balances)))


redis("MSET", "checking", 5000, "savings", 2000)
serve({"/transfer": transfer, "/backup": back_up})
