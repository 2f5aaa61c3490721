#!/usr/bin/env python3
"""Suzuki-Kasami: peers broadcast numbered requests, and the token carries the queue.

Messages are JSON over UDP. Each transfer of the token has a higher generation, and the
sender repeats it until it is acknowledged. The first argument selects the variant.
"""
import json
import os
import select
import socket
import sys
import time

VARIANT = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
PEERS = os.environ["LOCKSTEP_PEERS"].split(",")
NODES = sorted(PEERS + [ME])
PORT = 7000
PATH = "/var/tmp/suzuki-kasami.json"
WORK = 0.3
RESEND = 0.5


def report(event):
    print(json.dumps({event: "job"}), flush=True)


def think_time():
    return 0.4 + os.urandom(1)[0] / 320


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


class Peer:
    def __init__(self):
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("", PORT))
        self.socket.setblocking(False)
        self.addresses = {peer: (socket.gethostbyname(peer), PORT) for peer in PEERS}
        self.requested = dict.fromkeys(PEERS, 0)
        self.number = 0  # This peer's latest request.
        self.generation = 0  # The latest token that this peer has accepted.
        self.token = None
        self.transfer = None  # The token message that awaits its acknowledgment.
        self.phase = "idle"
        self.phase_ends = time.monotonic() + think_time()
        self.resend_at = 0
        self.load()
        # A crash may have left the file unsynced.
        self.save()

    def load(self):
        if not os.path.exists(PATH):
            if ME == NODES[0]:
                self.token = {"served": dict.fromkeys(NODES, 0), "queue": []}
            return
        with open(PATH) as file:
            saved = json.load(file)
        self.token, self.transfer = saved["token"], saved["transfer"]
        if VARIANT != "forgets-number":
            self.number = saved["number"]
        if VARIANT != "forgets-generation" or self.token:
            self.generation = saved["generation"]

    def save(self):
        write_durably(json.dumps({"number": self.number, "generation": self.generation,
                                  "token": self.token, "transfer": self.transfer}))

    def send(self, peer, message):
        try:
            self.socket.sendto(json.dumps({**message, "from": ME}).encode(), self.addresses[peer])
        except OSError:
            pass

    def send_pending(self):
        if self.transfer:
            self.send(self.transfer["to"], self.transfer)
        if self.phase == "waiting":
            for peer in PEERS:
                self.send(peer, {"type": "request", "number": self.number})
        self.resend_at = time.monotonic() + RESEND

    def pass_token(self):
        served, queue = self.token["served"], self.token["queue"]
        served[ME] = self.number
        queue += [p for p in PEERS if self.requested[p] > served[p] and p not in queue]
        if not queue:
            return
        self.transfer = {"type": "token", "generation": self.generation + 1,
                         "to": queue.pop(0), "token": self.token}
        self.token = None
        if VARIANT == "sends-before-saving":
            self.send_pending()
            self.save()
        else:
            self.save()
            self.send_pending()

    def receive(self, message):
        sender = message["from"]
        if message["type"] == "request":
            self.requested[sender] = max(self.requested[sender], message["number"])
        elif message["type"] == "token":
            generation = message["generation"]
            is_new = generation > self.generation
            if VARIANT == "accepts-same-generation":
                is_new = generation >= self.generation
            if is_new:
                # A newer token proves that the previous transfer arrived.
                self.generation, self.token, self.transfer = generation, message["token"], None
                self.save()
            self.send(sender, {"type": "ack", "generation": generation})
        elif self.transfer:
            if message["generation"] == self.transfer["generation"] or VARIANT == "any-ack":
                self.transfer = None

    def advance(self):
        now = time.monotonic()
        if self.phase == "holding" and now >= self.phase_ends:
            report("releases")
            self.phase, self.phase_ends = "idle", now + think_time()
        elif self.phase == "idle" and now >= self.phase_ends:
            report("wants")
            self.phase = "waiting"
            self.number += 1
            self.save()
            self.resend_at = 0
        if self.token and self.phase == "waiting":
            report("holds")
            self.phase, self.phase_ends = "holding", time.monotonic() + WORK
        elif self.token and self.phase == "idle":
            self.pass_token()
        if now >= self.resend_at:
            self.send_pending()

    def run(self):
        while True:
            self.advance()
            wake = self.resend_at
            if self.phase != "waiting":
                wake = min(wake, self.phase_ends)
            if select.select([self.socket], [], [], max(0.001, wake - time.monotonic()))[0]:
                try:
                    data = self.socket.recv(4096)
                except OSError:
                    continue
                self.receive(json.loads(data))


Peer().run()
