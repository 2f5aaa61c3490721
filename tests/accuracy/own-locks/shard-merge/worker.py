"""Merges two of three shards. One script locks both, or returns the time to wait."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
SHARDS = ["shard-a", "shard-b", "shard-c"]
LOCK_ALL = """
for _, key in ipairs(KEYS) do
  if redis.call('EXISTS', key) == 1 then return redis.call('PTTL', key) end
end
for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1], 'PX', 6000) end
return false"""
ON_ERROR = None if WRONG else 500
UNLOCK = """
for _, key in ipairs(KEYS) do
  if redis.call('GET', key) == ARGV[1] then redis.call('DEL', key) end
end
return 1"""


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


def script(source, keys, owner):
    """Runs a script. After an error, the next call opens a new connection."""
    global server
    try:
        server = server or Redis()
        return server.call("EVAL", source, len(keys), *keys, owner)
    except OSError:
        if server:
            server.close()
        server = None
        return ON_ERROR


def acquire(shards):
    while True:
        owner = os.urandom(8).hex()
        if script(LOCK_ALL, shards, owner) is None:
            return owner
        rest(0.3, 0.7)


server = None
while True:
    skipped = SHARDS[os.urandom(1)[0] % 3]
    shards = [shard for shard in SHARDS if shard != skipped]
    owner = acquire(shards)
    for shard in shards:
        say("holds", shard)
    time.sleep(1.2)
    for shard in shards:
        say("releases", shard)
    script(UNLOCK, shards, owner)
    rest(1.2, 3.5)
