#!/usr/bin/env python3
"""The Carvalho-Roucairol algorithm over TCP. The first argument is `right` or a mutant's name.

Each pair of peers shares one permit, and a peer needs all of its permits to hold the lock.
It keeps them until another peer asks. Each move of a permit has a number, and is saved first.
"""
import json
import os
import select
import socket
import sys
import time

MODE = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
PEERS = sorted(os.environ["LOCKSTEP_PEERS"].split(","))
PORT = 7200
STATE = "/var/tmp/permits"
TICK, SILENCE, WORK = 1.0, 4.0, 0.3


def report(event):
    print(json.dumps({event: "job"}), flush=True)


def rest():
    return 0.3 + os.urandom(1)[0] / 200


class Link:
    def __init__(self, peer):
        self.peer = peer
        self.buffer = b""
        self.heard = time.monotonic()


class Peer:
    def __init__(self):
        try:
            with open(STATE) as file:
                self.have, self.moves = json.load(file)
        except (FileNotFoundError, ValueError):
            self.have = {peer: ME < peer for peer in PEERS}
            self.moves = {peer: 0 for peer in PEERS}
        # The previous process may have died before its last sync.
        self.save()
        self.listener = socket.create_server(("", PORT))
        self.listener.setblocking(False)
        self.links = {}
        self.sockets = {}
        self.dialing = {}
        self.requests = {}
        self.clock = self.stamp = 0
        self.phase, self.phase_end = "resting", time.monotonic() + rest()

    def save(self):
        while True:
            try:
                with open(STATE + ".new", "w") as file:
                    json.dump([self.have, self.moves], file)
                    file.flush()
                    os.fsync(file.fileno())
                os.replace(STATE + ".new", STATE)
                directory = os.open("/var/tmp", os.O_RDONLY)
                try:
                    os.fsync(directory)
                finally:
                    os.close(directory)
                return
            except OSError:
                time.sleep(0.5)

    def drop(self, sock):
        link = self.links.pop(sock)
        self.sockets.pop(link.peer, None)
        self.requests.pop(link.peer, None)
        sock.close()

    def send(self, peer, kind, **fields):
        sock = self.sockets.get(peer)
        if sock:
            try:
                sock.sendall(json.dumps({"type": kind, **fields}).encode() + b"\n")
            except OSError:
                self.drop(sock)

    def dial(self, peer):
        sock = socket.socket()
        sock.setblocking(False)
        try:
            sock.connect_ex((peer, PORT))
            self.dialing[sock] = Link(peer)
        except OSError:
            sock.close()

    def connected(self, sock, peer):
        if peer in self.sockets:
            self.drop(self.sockets[peer])
        self.links[sock].peer = peer
        self.sockets[peer] = sock
        if ME < peer:
            self.send(peer, "hello", name=ME)
        # The previous connection may have lost a permit or a request.
        if not self.have[peer]:
            if MODE != "no-resend":
                self.send(peer, "permit", move=self.moves[peer])
            if self.phase == "waiting":
                self.send(peer, "request", stamp=self.stamp)

    def receive(self, sock, message):
        peer = self.links[sock].peer
        if message["type"] == "hello":
            self.connected(sock, message["name"])
        elif message["type"] == "request":
            self.clock = max(self.clock, message["stamp"])
            if self.have[peer]:
                self.requests[peer] = message["stamp"]
        elif message["type"] == "permit":
            if message["move"] > self.moves[peer] or MODE == "any-permit":
                self.have[peer], self.moves[peer] = True, message["move"]
                self.save()

    def read(self, sock):
        link = self.links[sock]
        try:
            data = sock.recv(4096)
        except OSError:
            data = b""
        if not data:
            self.drop(sock)
            return
        link.heard = time.monotonic()
        *lines, link.buffer = (link.buffer + data).split(b"\n")
        for line in lines:
            if sock in self.links:
                self.receive(sock, json.loads(line))

    def defers(self, peer):
        if self.phase == "holding" and MODE != "stamp-decides":
            return True
        return self.phase != "resting" and (self.stamp, ME) < (self.requests[peer], peer)

    def advance(self):
        now = time.monotonic()
        if self.phase == "holding" and now >= self.phase_end:
            report("releases")
            self.phase, self.phase_end = "resting", now + rest()
        elif self.phase == "resting" and now >= self.phase_end:
            report("wants")
            self.clock = self.stamp = self.clock + 1
            self.phase, self.phase_end = "waiting", float("inf")
            for peer in PEERS:
                if not self.have[peer]:
                    self.send(peer, "request", stamp=self.stamp)
        if self.phase == "waiting" and all(self.have.values()):
            report("holds")
            self.phase, self.phase_end = "holding", time.monotonic() + WORK
        for peer in PEERS:
            if peer in self.requests and not self.defers(peer):
                del self.requests[peer]
                self.have[peer] = False
                self.moves[peer] += 1
                self.save()
                self.send(peer, "permit", move=self.moves[peer])
                if self.phase == "waiting" and MODE != "does-not-ask-back":
                    self.send(peer, "request", stamp=self.stamp)

    def tick(self, now):
        # A peer that lost power sends no FIN, so only a heartbeat detects that.
        if MODE != "no-heartbeat":
            for sock, link in list(self.links.items()):
                if now - link.heard > SILENCE:
                    self.drop(sock)
                else:
                    self.send(link.peer, "ping")
        for sock, link in list(self.dialing.items()):
            if now - link.heard > SILENCE:
                del self.dialing[sock]
                sock.close()
        pending = [link.peer for link in self.dialing.values()]
        for peer in PEERS:
            if ME < peer and peer not in self.sockets and peer not in pending:
                self.dial(peer)

    def run(self):
        tick_at = 0
        while True:
            now = time.monotonic()
            if now >= tick_at:
                tick_at = now + TICK
                self.tick(now)
            self.advance()
            wait = max(min(tick_at, self.phase_end) - time.monotonic(), 0.001)
            readable, writable, _ = select.select(
                [self.listener, *self.links], list(self.dialing), [], wait)
            for sock in writable:
                link = self.dialing.pop(sock)
                if sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
                    sock.close()
                else:
                    self.links[sock] = Link(None)
                    self.connected(sock, link.peer)
            for sock in readable:
                if sock is self.listener:
                    try:
                        accepted = sock.accept()[0]
                    except OSError:
                        continue
                    accepted.setblocking(False)
                    self.links[accepted] = Link(None)
                elif sock in self.links:
                    self.read(sock)


Peer().run()
