"""Sends a batch of letters, and reuses a recent grant instead of locking for each one."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
LEASE = 6
REUSE = 2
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


class CachedLock:
    def __init__(self):
        self.owner, self.checked = None, 0

    def ensure(self):
        while not self.owner or time.monotonic() - self.checked > REUSE:
            if self.owner:
                self.drop()
                rest(0.8, 2)
            owner, asked = os.urandom(8).hex(), time.monotonic()
            if server.call("SET", "outbox", owner, "NX", "EX", LEASE):
                self.owner, self.checked = owner, asked
            else:
                rest(0.3, 0.7)
        if WRONG:
            self.checked = time.monotonic()

    def drop(self):
        server.call("EVAL", UNLOCK, 1, "outbox", self.owner)
        self.owner = None


server = Redis()
lock = CachedLock()
while True:
    for _ in range(10):
        lock.ensure()
        say("holds", "outbox")
        time.sleep(0.8)
        say("releases", "outbox")
    lock.drop()
    rest(6, 14)
