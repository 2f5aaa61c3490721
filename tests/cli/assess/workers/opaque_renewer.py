"""Keeps a 2 s lease in the bytes of a file, and renews it every 0.55 s of its 2.2 s of work."""
import os
import socket
import time

from tiny_redis import say

FILE = os.open("/dev/shm/shared/until", os.O_RDWR | os.O_CREAT)


def extend(seconds):
    os.pwrite(FILE, b"%20.3f" % (time.time() + seconds), 0)


# Reading and writing are two steps, so the clients must not start together.
time.sleep(0.025 * int(socket.gethostname()[-1]))
while True:
    if float(os.pread(FILE, 20, 0) or 0) < time.time():
        extend(2)
        say("holds")
        for _ in range(4):
            time.sleep(0.55)
            extend(2)
        say("releases")
        extend(0)
    time.sleep(0.05)
