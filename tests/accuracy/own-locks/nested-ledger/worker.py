"""Closes a ledger under a reentrant lock, whose depth is a Redis hash field."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
ENTER = """
if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
redis.call('HSET', KEYS[1], ARGV[1], 1)
return redis.call('PEXPIRE', KEYS[1], 7000)"""
REENTER = """
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then return 0 end
return redis.call('HINCRBY', KEYS[1], ARGV[1], 1)"""
LEAVE = """
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then return 0 end
local depth = redis.call('HINCRBY', KEYS[1], ARGV[1], -1)
if depth <= tonumber(ARGV[2]) then redis.call('DEL', KEYS[1]) end
return 1"""
LAST_DEPTH = 1 if WRONG else 0
HOLDER = ', "holder": "main"'


class Redis:
    """A minimal Redis connection."""

    def __init__(self):
        self.socket = socket.create_connection(("redis", 6379), timeout=2)
        self.stream = self.socket.makefile("rb")

    def call(self, *words):
        parts = [str(word).encode() for word in words]
        body = b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        self.socket.sendall(b"*%d\r\n%s" % (len(parts), body))
        return self.reply()

    def reply(self):
        line = self.stream.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("Redis closed the connection")
        kind, text = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise OSError(text)
        if kind == b"+":
            return text
        number = int(text)
        if kind == b":":
            return number
        if number < 0:
            return None
        if kind == b"*":
            return [self.reply() for _ in range(number)]
        data = self.stream.read(number + 2)
        if len(data) < number + 2:
            raise ConnectionError("Redis closed the connection")
        return data[:-2].decode()

    def close(self):
        self.stream.close()
        self.socket.close()


def say(event, lock, fields=""):
    os.write(1, f'{{"{event}": "{lock}"{fields}}}\n'.encode())


def rest(shortest, longest):
    time.sleep(shortest + (longest - shortest) * os.urandom(1)[0] / 255)


def leave(owner):
    say("releases", "ledger", HOLDER)
    return server.call("EVAL", LEAVE, 1, "ledger", owner, LAST_DEPTH)


def post_entry(owner):
    """Returns whether the caller still has the lock."""
    if not server.call("EVAL", REENTER, 1, "ledger", owner):
        return False
    say("holds", "ledger", HOLDER)
    time.sleep(0.3)
    return leave(owner)


server = Redis()
while True:
    owner = os.urandom(8).hex()
    while not server.call("EVAL", ENTER, 1, "ledger", owner):
        rest(0.3, 0.7)
    say("holds", "ledger", HOLDER)
    time.sleep(0.3)
    if post_entry(owner):
        time.sleep(0.7)
        leave(owner)
    else:
        say("lost", "ledger", HOLDER)
    rest(1.5, 4)
