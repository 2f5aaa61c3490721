"""Moves goods between warehouses, and saves reports of all stocks for the auditors.

Wrong: a move takes the goods out and puts them in separately, so a report can miss them.
"""
import os
import socket

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
MOVE = "redis.call('DECRBY', KEYS[1], ARGV[1]) redis.call('INCRBY', KEYS[2], ARGV[1])"


def move(amount):
    if RIGHT:
        redis("EVAL", MOVE, 2, "stock:north", "stock:south", amount)
        return
    redis("DECRBY", "stock:north", amount)
    redis("INCRBY", "stock:south", amount)


def all_stocks():
    """The reply is an array, which the small client cannot read."""
    address = (os.environ.get("REDIS_HOST", "redis"), int(os.environ.get("REDIS_PORT", 6379)))
    words = (b"SORT_RO", b"warehouses", b"ALPHA", b"GET", b"stock:*")
    with socket.create_connection(address) as connection:
        connection.sendall(b"*5\r\n" + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        reply = connection.makefile("rb")
        lines = [reply.readline() for _ in range(2 * int(reply.readline()[1:]))]
    return [int(line) for line in lines[1::2]]


def report(number):
    redis("RPUSH", f"report:{number}", *all_stocks())


for name in ("north", "south"):
    redis("SADD", "warehouses", name)
    redis("SETNX", f"stock:{name}", 5000)
serve({"/move": move, "/report": report})
