"""Publishes a site or one of its sections. A path conflicts with its parent and children."""
import os
import signal
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
SECTIONS = ["site/blog", "site/shop"]
LOCK = """
if redis.call('EXISTS', unpack(KEYS)) > 0 then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', 7000)
return 1"""
SHARED = ', "shared": true'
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


def shut_down(*_):
    global stopping
    stopping = True
    if WRONG and held:
        Redis().call("EVAL", UNLOCK, 1, *held)


def acquire(path, owner):
    keys = [path] + (SECTIONS if path == "site" else ["site"])
    for _ in range(10):
        if stopping:
            break
        if server.call("EVAL", LOCK, len(keys), *keys, owner):
            return True
        rest(0.3, 0.5)
    return False


stopping, held = False, None
signal.signal(signal.SIGTERM, shut_down)
server = Redis()
while not stopping:
    path = (["site", "site"] + SECTIONS)[os.urandom(1)[0] % 4]
    owner = os.urandom(8).hex()
    if acquire(path, owner):
        held = (path, owner)
        if path != "site":
            say("holds", "site", SHARED)
        say("holds", path)
        time.sleep(1.8)
        say("releases", path)
        if path != "site":
            say("releases", "site", SHARED)
        held = None
        server.call("EVAL", UNLOCK, 1, path, owner)
    if not stopping:
        rest(1, 3)
