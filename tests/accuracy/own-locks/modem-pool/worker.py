"""Borrows one of two modems from a Redis list. Overdue modems return to the list."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
TAKE = """
if redis.call('SETNX', 'modems:stocked', 1) == 1 then
  redis.call('RPUSH', 'modems:free', 'tty0', 'tty1')
end
for _, lent in ipairs(redis.call('SMEMBERS', 'modems:lent')) do
  if redis.call('EXISTS', 'loan:' .. lent) == 0 then
    redis.call('SREM', 'modems:lent', lent)
    redis.call('RPUSH', 'modems:free', lent)
  end
end
local modem = redis.call('LPOP', 'modems:free')
if not modem then return false end
"""
RECORD = """
redis.call('SADD', 'modems:lent', modem)
redis.call('SET', 'loan:' .. modem, ARGV[1], 'PX', 5000)
return modem"""
GIVE_BACK = """
if redis.call('GET', 'loan:' .. ARGV[2]) ~= ARGV[1] then return 0 end
redis.call('DEL', 'loan:' .. ARGV[2])
redis.call('SREM', 'modems:lent', ARGV[2])
return redis.call('RPUSH', 'modems:free', ARGV[2])"""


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


def borrow(owner):
    if not WRONG:
        return server.call("EVAL", TAKE + RECORD, 0, owner)
    modem = server.call("EVAL", TAKE + "return modem", 0)
    if modem:
        server.call("EVAL", "local modem = ARGV[2]" + RECORD, 0, owner, modem)
    return modem


server = Redis()
while True:
    owner = os.urandom(8).hex()
    while not (modem := borrow(owner)):
        rest(0.3, 0.7)
    say("holds", "modems", ', "permits": 2')
    time.sleep(1.5)
    say("releases", "modems")
    server.call("EVAL", GIVE_BACK, 0, owner, modem)
    rest(0.8, 2)
