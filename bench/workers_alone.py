"""Sends the Redis commands of the guide's worker without Lockstep: workers_alone.py SOCKET RUNS.

No client sleeps, and the server's time is not counted, so this is a lower bound for a simulator.
"""
import os
import sys

import redis

CLIENTS = 3
ACQUISITIONS = 20
FAILED_ATTEMPTS = 10  # per acquisition, because a run without faults has 720 commands


def client() -> None:
    server = redis.Redis(unix_socket_path=sys.argv[1])
    lock = server.lock("job", timeout=10)
    for _ in range(ACQUISITIONS):
        lock.acquire()
        for _ in range(FAILED_ATTEMPTS):
            lock.do_acquire("another")
        lock.release()


for _ in range(int(sys.argv[2]) * CLIENTS):
    if os.fork() == 0:  # Lockstep also forks a worker that has already started
        client()
        sys.exit()
    if os.wait()[1] != 0:
        sys.exit(3)
