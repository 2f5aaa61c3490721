"""Holds a lock that others may take as soon as its owner's subscription ends."""
import os
import select
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
CLAIM = """
local function present(owner)
  return redis.call('PUBSUB', 'NUMSUB', 'present:' .. owner)[2] > 0
end
if ARGV[2] == '1' and not present(ARGV[1]) then return -1 end
local owner = redis.call('GET', KEYS[1])
if owner and present(owner) then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', 8000)
return 1"""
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


def announce(owner):
    presence = Redis()
    presence.call("SUBSCRIBE", "present:" + owner)
    return presence


server = Redis()
while True:
    owner = os.urandom(8).hex()
    presence = None if WRONG else announce(owner)
    while not (answer := server.call("EVAL", CLAIM, 1, "gateway", owner, int(bool(presence)))):
        rest(0.3, 0.5)
    if answer == 1:
        presence = presence or announce(owner)
        say("holds", "gateway")
        disconnected = select.select([presence.socket], [], [], 1.2)[0]
        say("lost" if disconnected else "releases", "gateway")
        server.call("EVAL", UNLOCK, 1, "gateway", owner)
    presence.close()
    rest(1.2, 3.5)
