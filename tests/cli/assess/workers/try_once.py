"""Sells seats under a 3 s lease, and refuses a request if the lock is taken.

With the argument `hidden`, the lease is in a shared file, so no request shows it.
"""
import os
import socket
import sys
import time

from tiny_redis import connect

RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"
LINK = "/dev/shm/shared/until"
IS_HIDDEN = "hidden" in sys.argv
call = connect()


def acquire(until):
    if not IS_HIDDEN:
        return call("SET", "lock", until, "NX", "PX", 3000)
    try:
        if os.path.islink(LINK) and float(os.readlink(LINK)) < time.time():
            os.unlink(LINK)
        os.symlink(until, LINK)
    except OSError:
        return False
    return True


def release(until):
    if not IS_HIDDEN:
        call("EVAL", RELEASE, 1, "lock", until)
    elif time.time() < float(until):
        os.unlink(LINK)


def sell():
    until = str(time.time() + 3)
    if not acquire(until):
        return 409
    seat = call("LLEN", "seats")
    time.sleep(0.05)
    call("RPUSH", "seats", seat)
    release(until)
    return 201


server = socket.create_server(("", 8000))
while True:
    with server.accept()[0] as client:
        client.recv(65536)
        client.sendall(b"HTTP/1.1 %d Done\r\nContent-Length: 0\r\n\r\n" % sell())
