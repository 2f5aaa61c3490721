#!/usr/bin/env python3
"""Raymond's tree algorithm over UDP. The first argument is `right` or a mutant's name.

Each node points to the neighbor that is nearer to the token. Each handover has a number.
The sender saves the handover, and repeats it until the receiver has saved it too.
"""
import os
import socket
import sys
import time

MODE = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
NODES = sorted([ME] + os.environ["LOCKSTEP_PEERS"].split(","))
PORT = 7100
STATE = "/var/tmp/raymond"
RETRY, WORK, REST = 0.5, 0.3, 0.7


def report(event):
    print('{"%s": "job"}' % event, flush=True)


class Node:
    def __init__(self):
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.sock.bind(("", PORT))
        try:
            with open(STATE) as file:
                self.holder, number = file.read().split()
            self.number = int(number)
        except FileNotFoundError:
            # The nodes form a binary tree, whose root starts with the token.
            self.holder = NODES[max(NODES.index(ME) - 1, 0) // 2]
            self.number = 0
        # The previous process may have died before its last sync.
        self.save()
        self.unconfirmed = self.holder != ME and self.number > 0
        if MODE == "forgets-handover":
            self.unconfirmed = False
        self.queue = []
        self.asked = False
        self.phase = "resting"
        self.phase_end = time.monotonic() + REST

    def save(self):
        while True:
            try:
                with open(STATE + ".new", "w") as file:
                    file.write(f"{self.holder} {self.number}")
                    file.flush()
                    os.fsync(file.fileno())
                os.replace(STATE + ".new", STATE)
                if MODE != "no-directory-sync":
                    directory = os.open("/var/tmp", os.O_RDONLY)
                    try:
                        os.fsync(directory)
                    finally:
                        os.close(directory)
                return
            except OSError:
                time.sleep(RETRY)

    def send(self, to, text):
        try:
            self.sock.sendto(f"{text} {ME}".encode(), (to, PORT))
        except OSError:
            pass

    def receive(self, kind, number, sender):
        if kind == "request":
            if sender not in self.queue:
                self.queue.append(sender)
        elif kind == "token":
            new = number > self.number
            if MODE == "trusts-direction":
                new = sender == self.holder
            if new:
                self.holder, self.number = ME, number
                self.unconfirmed = self.asked = False
                self.save()
            self.send(sender, f"ack {number}")
        elif kind == "ack" and (number == self.number or MODE == "any-ack"):
            self.unconfirmed = False

    def advance(self):
        if self.holder == ME and self.phase != "holding" and self.queue:
            first = self.queue.pop(0)
            if first == ME:
                report("holds")
                self.phase, self.phase_end = "holding", time.monotonic() + WORK
            else:
                self.holder, self.number = first, self.number + 1
                self.unconfirmed = True
                if MODE != "sends-before-saving":
                    self.save()
                self.send(first, f"token {self.number}")
                if MODE == "sends-before-saving":
                    self.save()
        if self.holder != ME and self.queue and not self.asked:
            self.asked = True
            self.send(self.holder, f"request {self.number}")

    def run(self):
        retry_at = 0
        while True:
            now = time.monotonic()
            if self.phase == "holding" and now >= self.phase_end:
                report("releases")
                self.phase, self.phase_end = "resting", now + REST
            elif self.phase == "resting" and now >= self.phase_end:
                report("wants")
                self.phase, self.phase_end = "waiting", float("inf")
                self.queue.append(ME)
            if now >= retry_at:
                retry_at = now + RETRY
                if self.unconfirmed:
                    self.send(self.holder, f"token {self.number}")
                self.asked = False
            self.advance()
            self.sock.settimeout(max(min(retry_at, self.phase_end) - time.monotonic(), 0.001))
            try:
                kind, number, sender = self.sock.recv(200).decode().split()
            except OSError:
                continue
            self.receive(kind, int(number), sender)


Node().run()
