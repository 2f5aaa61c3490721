"""Peers compact their storage one at a time. The first peer also grants the leases."""
import os
import random
import socket
import sys
import threading
import time

VARIANT = sys.argv[1]
COORDINATOR = ("client-1", 7400)
LEASE = 9


def coordinate(server):
    # A lease from before a restart may still be in use.
    owner, until = None, time.monotonic() + (0 if VARIANT == "wrong" else LEASE)
    while True:
        try:
            connection, _ = server.accept()
            with connection:
                connection.settimeout(1)
                verb, name = connection.makefile().readline().split()
                granted = verb == "acquire" and time.monotonic() >= until
                if granted:
                    owner, until = name, time.monotonic() + LEASE
                elif verb == "release" and name == owner:
                    owner, until = None, time.monotonic()
                connection.sendall(b"y" if granted else b"n")
        except (OSError, ValueError):
            continue


def ask(verb, name):
    try:
        with socket.create_connection(COORDINATOR, timeout=2) as connection:
            connection.sendall(f"{verb} {name}\n".encode())
            return connection.recv(1) == b"y"
    except OSError:
        return False


if os.environ["LOCKSTEP_NODE"] == COORDINATOR[0]:
    listener = socket.create_server(("", COORDINATOR[1]))
    threading.Thread(target=coordinate, args=(listener,), daemon=True).start()
while True:
    me = os.urandom(8).hex()
    while not ask("acquire", me):
        time.sleep(random.uniform(0.4, 0.9))
    print('{"holds": "compaction"}', flush=True)
    time.sleep(3.5)
    print('{"releases": "compaction"}', flush=True)
    ask("release", me)
    time.sleep(random.uniform(5, 7))
