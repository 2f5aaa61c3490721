#!/usr/bin/env python3
"""Lamport's queue: the request with the lowest logical timestamp gets the lock.

Each pair of nodes has one TCP connection, with lines such as "request 17". A connection starts
with "hello", which states the sender's current request. The first argument selects the variant.
"""
import os
import select
import socket
import sys
import time

VARIANT = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
PEERS = os.environ["LOCKSTEP_PEERS"].split(",")
PORT = 7000
PATH = "/var/tmp/lamport-clock"
BLOCK = 50
WORK = 0.3
RETRY = 0.5


def report(event):
    print('{"%s": "job"}' % event, flush=True)


def write_durably(text):
    while True:
        try:
            with open(PATH + ".new", "w") as file:
                file.write(text)
                file.flush()
                os.fsync(file.fileno())
            os.replace(PATH + ".new", PATH)
            directory = os.open(os.path.dirname(PATH), os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)
            return
        except OSError:
            time.sleep(0.2)


class Clock:
    """A logical clock that reserves blocks on disk, so that a restart never sets it back."""

    def __init__(self):
        self.value = 0
        if os.path.exists(PATH):
            with open(PATH) as file:
                self.value = int(file.read())
        self.reserve()

    def reserve(self):
        self.limit = self.value + BLOCK
        write_durably(str(self.limit))

    def tick(self, seen=0):
        self.value = max(self.value, seen) + 1
        used_up = self.value >= self.limit
        if VARIANT == "skips-limit":
            used_up = self.value == self.limit
        if used_up:
            self.reserve()
        return self.value


class Node:
    def __init__(self):
        self.clock = Clock()
        self.listener = socket.create_server(("", PORT))
        self.listener.setblocking(False)
        self.names = {}  # The peer of each connection, or None before its hello.
        self.buffers = {}
        self.queue = {}  # The timestamp of each peer's request.
        self.seen = dict.fromkeys(PEERS, 0)  # The timestamp of each peer's last message.
        self.request = 0
        self.phase = "idle"
        self.phase_ends = 0
        self.retry_at = 0

    def send(self, link, kind, stamp, *words):
        try:
            link.sendall((" ".join(map(str, (kind, stamp) + words)) + "\n").encode())
        except OSError:
            self.drop(link)

    def broadcast(self, kind, stamp):
        for link in list(self.names):
            self.send(link, kind, stamp)

    def add(self, link, name):
        link.settimeout(RETRY)
        self.names[link], self.buffers[link] = name, b""
        request = self.request
        if VARIANT == "hello-omits-hold" and self.phase != "waiting":
            request = 0
        self.send(link, "hello", self.clock.tick(), ME, request)

    def drop(self, link):
        # The peer's request stays in the queue, because the peer may still hold the lock.
        self.names.pop(link, None)
        self.buffers.pop(link, None)
        link.close()

    def dial(self):
        for peer in PEERS:
            if peer < ME and peer not in self.names.values():
                try:
                    link = socket.create_connection((peer, PORT), RETRY)
                except OSError:
                    continue
                self.add(link, peer)

    def handle(self, link, words):
        kind, stamp = words[0], int(words[1])
        self.clock.tick(stamp)
        request = stamp if kind == "request" else 0
        if kind == "hello":
            for other, name in list(self.names.items()):
                if name == words[2] and other is not link:
                    self.drop(other)
            self.names[link], request = words[2], int(words[3])
        peer = self.names[link]
        self.seen[peer] = stamp
        if kind in ("hello", "release"):
            self.queue.pop(peer, None)
        if request:
            self.queue[peer] = request
            self.send(link, "ack", self.clock.tick())

    def read(self, link):
        try:
            data = link.recv(4096)
        except OSError:
            data = b""
        if not data:
            self.drop(link)
            return
        *lines, self.buffers[link] = (self.buffers[link] + data).split(b"\n")
        if VARIANT == "one-line-per-read":
            lines = lines[:1]
        for line in lines:
            if link in self.names:
                self.handle(link, line.decode().split())

    def is_first(self):
        if any(stamp <= self.request for stamp in self.seen.values()):
            return False
        if VARIANT == "no-tie-break":
            return all(self.request <= stamp for stamp in self.queue.values())
        return all((self.request, ME) < (stamp, peer) for peer, stamp in self.queue.items())

    def advance(self):
        now = time.monotonic()
        if self.phase == "holding" and now >= self.phase_ends:
            report("releases")
            self.phase, self.phase_ends = "idle", now + 0.2 + os.urandom(1)[0] / 320
            self.request = 0
            self.broadcast("release", self.clock.tick())
        elif self.phase == "idle" and now >= self.phase_ends:
            report("wants")
            self.phase, self.request = "waiting", self.clock.tick()
            self.broadcast("request", self.request)
        if now >= self.retry_at:
            # Only a write reveals that a peer has lost power and forgotten the connection.
            if self.phase == "waiting" and VARIANT != "no-ping":
                self.broadcast("ping", self.clock.tick())
            self.dial()
            self.retry_at = time.monotonic() + RETRY
        if self.phase == "waiting" and self.is_first():
            report("holds")
            self.phase, self.phase_ends = "holding", time.monotonic() + WORK

    def run(self):
        while True:
            self.advance()
            wake = self.retry_at
            if self.phase != "waiting":
                wake = min(wake, self.phase_ends)
            timeout = max(0.001, wake - time.monotonic())
            for link in select.select([self.listener, *self.names], [], [], timeout)[0]:
                if link is self.listener:
                    try:
                        accepted = link.accept()[0]
                    except OSError:
                        continue
                    self.add(accepted, None)
                elif link in self.names:
                    self.read(link)


Node().run()
