"""The commands of a run of the guide's worker, without Lockstep: workers_alone.py SOCKET RUNS.

Nobody waits, and the server's time isn't counted: no simulator can make a run for less.
"""
import os
import sys

import redis

CLIENTS = 3
HOLDS = 20
REFUSALS = 10  # for each hold: a calm run has 720 commands


def client() -> None:
    server = redis.Redis(unix_socket_path=sys.argv[1])
    lock = server.lock("job", timeout=10)
    for _ in range(HOLDS):
        lock.acquire()
        for _ in range(REFUSALS):
            lock.do_acquire("another")
        lock.release()


for _ in range(int(sys.argv[2]) * CLIENTS):
    if os.fork() == 0:  # as Lockstep copies a worker that has started
        client()
        sys.exit()
    if os.wait()[1] != 0:
        sys.exit(3)
