"""Sums up usage at startup and every 40 s. RENAMENX turns a private key into the lock."""
import os
import socket
import sys
import time

VARIANT = sys.argv[1]
KEY = "rollup:lock"
PERIOD = 40
RELEASE = "if redis.call('GET',KEYS[1])==ARGV[1] then redis.call('DEL',KEYS[1]) end return 0"


def call(*words):
    """Returns the first line of the reply."""
    request = f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
    with socket.create_connection(("redis", 6379), timeout=3) as connection:
        connection.sendall(request.encode())
        line = connection.makefile().readline().strip()
    if not line:
        raise OSError("the connection was closed")
    return line


def try_lock(me):
    call("SET", f"rollup:claim:{me}", me, "EX", "10")
    reply = call("RENAMENX", f"rollup:claim:{me}", KEY)
    return reply != ":0" if VARIANT == "wrong" else reply == ":1"


while True:
    token = os.urandom(8).hex()
    if try_lock(token):
        print('{"holds": "rollup"}', flush=True)
        time.sleep(3)
        print('{"releases": "rollup"}', flush=True)
        call("EVAL", RELEASE, "1", KEY, token)
    time.sleep(PERIOD - time.time() % PERIOD)
