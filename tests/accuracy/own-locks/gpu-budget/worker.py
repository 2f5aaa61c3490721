"""Reserves one or two of three GPUs for each job, under a weighted semaphore."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
RESERVE = """
local used = 0
for _, job in ipairs(redis.call('SMEMBERS', KEYS[1])) do
  local weight = redis.call('GET', 'gpus:' .. job)
  if weight then used = used + tonumber(weight) else redis.call('SREM', KEYS[1], job) end
end
if %s then return 0 end
redis.call('SADD', KEYS[1], ARGV[1])
redis.call('SET', 'gpus:' .. ARGV[1], ARGV[2], 'PX', 6000)
return 1""" % ("used >= 3" if WRONG else "used + tonumber(ARGV[2]) > 3")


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


def reserve(job, weight):
    for _ in range(6):
        if server.call("EVAL", RESERVE, 1, "gpu-jobs", job, weight):
            return True
        rest(0.4, 0.8)
    return False


server = Redis()
while True:
    job, weight = os.urandom(8).hex(), 1 + os.urandom(1)[0] % 2
    if reserve(job, weight):
        for _ in range(weight):
            say("holds", "gpus", ', "permits": 3')
        time.sleep(1.5)
        for _ in range(weight):
            say("releases", "gpus")
        server.call("DEL", "gpus:" + job)
    rest(1, 3)
