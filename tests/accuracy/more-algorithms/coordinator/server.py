#!/usr/bin/env python3
"""A coordinator with a queue of sessions. The first argument is `right` or a mutant's name.

It has no disk. After a start, it grants nothing for one session timeout.
In that grace period, the holder reclaims the lock, and the waiters join the queue again.
"""
import select
import socket
import sys
import time

MODE = sys.argv[1]
PORT = 7300
TTL = 4.0


class Coordinator:
    def __init__(self):
        self.holder = None
        self.queue = []
        self.seen = {}
        self.grace_end = time.monotonic() + TTL

    def end(self, session):
        self.seen.pop(session, None)
        if session in self.queue:
            self.queue.remove(session)
        if session == self.holder:
            self.holder = None

    def handle(self, command, session):
        now = time.monotonic()
        for other, seen in list(self.seen.items()):
            if now - seen > TTL and (other == self.holder or MODE != "waiters-never-expire"):
                self.end(other)
        if command == "release":
            if MODE == "any-release":
                self.holder = None
            self.end(session)
            return "released"
        self.seen[session] = now
        if command == "renew":
            if self.holder is None and now < self.grace_end:
                self.holder = session
            return "granted" if self.holder == session else "expired"
        if session != self.holder and session not in self.queue:
            self.queue.append(session)
        if MODE == "short-grace" and len(self.queue) > 1:
            # Several clients are back, so the state seems complete.
            self.grace_end = 0
        if self.holder is None and now >= self.grace_end and self.queue[0] == session:
            self.holder = self.queue.pop(0)
        return "granted" if self.holder == session else "queued"


def main():
    listener = socket.create_server(("", PORT))
    listener.setblocking(False)
    coordinator = Coordinator()
    buffers = {}
    while True:
        for sock in select.select([listener, *buffers], [], [])[0]:
            try:
                if sock is listener:
                    buffers[listener.accept()[0]] = b""
                    continue
                data = sock.recv(4096)
                if not data:
                    raise ConnectionError
                *lines, buffers[sock] = (buffers[sock] + data).split(b"\n")
                for line in lines:
                    sock.sendall(coordinator.handle(*line.decode().split()).encode() + b"\n")
            except OSError:
                if sock is not listener:
                    del buffers[sock]
                    sock.close()


main()
