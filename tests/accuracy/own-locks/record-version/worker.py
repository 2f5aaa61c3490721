"""Locks a record without a TTL. Waiters take over if its version stays for 4 s."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
LEASE = 4
SWAP = """
if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
if ARGV[2] == '' then redis.call('DEL', KEYS[1]) else redis.call('SET', KEYS[1], ARGV[2]) end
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


def advance(version):
    fresh = os.urandom(8).hex()
    return fresh if server.call("EVAL", SWAP, 1, "compaction", version, fresh) else None


def acquire():
    watched, since = None, None
    while True:
        version = server.call("GET", "compaction") or ""
        if version != watched:
            watched = version
            if since is None or not WRONG:
                since = time.monotonic()
        if not version or time.monotonic() - since > LEASE:
            if mine := advance(version):
                return mine
        rest(0.4, 0.7)


def compact(version):
    say("holds", "compaction")
    for _ in range(7):
        time.sleep(0.75)
        version = advance(version)
        if not version:
            say("lost", "compaction")
            return
    say("releases", "compaction")
    server.call("EVAL", SWAP, 1, "compaction", version, "")


server = Redis()
while True:
    compact(acquire())
    rest(7, 16)
