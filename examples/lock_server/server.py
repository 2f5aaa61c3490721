#!/usr/bin/python3
"""A small lock server for several nodes. The node that a majority supports grants the locks.

Grants are not replicated. Instead, a new leader waits until those of its predecessor have expired.
"""

import json
import os
import random
import socket
import time
from typing import Any

NAME = os.environ["LOCKSTEP_NODE"]
SERVERS = os.environ["LOCKSTEP_SERVERS"].split(",")
TERM_FILE = os.path.join(os.environ["LOCKSTEP_DATA"], "term")
PORT = 7000
LOCK_LEASE = 3.0  # All times are in seconds.
SUPPORT_LEASE = 1.0  # A node supports no other leader for this long.
HEARTBEAT = 0.25
DRIFT = 1.02  # Whoever waits for another node's lease allows for a faster clock of its own.


def report(**fields: object) -> None:
    """Tells Lockstep what this server has decided."""
    print(json.dumps(fields), flush=True)


def load_term() -> int:
    if not os.path.exists(TERM_FILE):
        return 0
    with open(TERM_FILE) as file:
        return int(file.read())


def save_term(term: int) -> None:
    with open(TERM_FILE + ".new", "w") as file:
        file.write(str(term))
        file.flush()
        os.fsync(file.fileno())
    os.replace(TERM_FILE + ".new", TERM_FILE)
    directory = os.open(os.path.dirname(TERM_FILE), os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


class Server:
    def __init__(self) -> None:
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("", PORT))
        self.term = load_term()  # the highest that this node has supported
        self.supported = ""
        # It may have promised its support just before a restart.
        self.supports_until = time.monotonic() + SUPPORT_LEASE * DRIFT
        self.next_heartbeat = self.supports_until + random.uniform(0, HEARTBEAT)
        self.own_term = 0  # the term in which it leads, or asks to lead
        self.asked_at = 0.0
        self.supporters: set[str] = set()
        self.elected_term = 0
        self.leads_until = 0.0
        self.grants_from = 0.0
        self.last_token = 0
        self.locks: dict[str, tuple[str, float]] = {}  # the owner and the expiry of each

    def send(self, address: Any, **message: object) -> None:
        self.socket.sendto(json.dumps(message).encode(), address)

    def ask_for_support(self, now: float) -> None:
        if now >= self.leads_until:
            self.own_term = max(self.own_term, self.term) + 1
        self.asked_at, self.supporters = now, set()
        self.next_heartbeat = now + HEARTBEAT * random.uniform(0.8, 1.2)
        for server in SERVERS:
            self.send((server, PORT), type="ask", node=NAME, term=self.own_term, at=now)

    def on_ask(self, message: Any, sender: Any, now: float) -> None:
        is_same = message["node"] == self.supported
        if not is_same and now < self.supports_until:
            return
        if message["term"] < self.term or (message["term"] == self.term and not is_same):
            return
        if message["term"] > self.term:
            self.term = message["term"]
            save_term(self.term)
        self.supported, self.supports_until = message["node"], now + SUPPORT_LEASE * DRIFT
        self.send(sender, type="support", node=NAME, at=message["at"])
        if self.supported != NAME:
            self.next_heartbeat = self.supports_until + random.uniform(0, HEARTBEAT)

    def on_support(self, message: Any, now: float) -> None:
        if message["at"] != self.asked_at:
            return
        self.supporters.add(message["node"])
        if len(self.supporters) != len(SERVERS) // 2 + 1 or now >= self.asked_at + SUPPORT_LEASE:
            return
        if self.elected_term != self.own_term:
            self.elected_term, self.last_token, self.locks = self.own_term, self.own_term << 20, {}
            self.grants_from = now + LOCK_LEASE * DRIFT
        self.leads_until = self.asked_at + SUPPORT_LEASE
        report(leads="main", term=self.own_term, **{"for": round(self.leads_until - now, 3)})

    def on_acquire(self, message: Any, sender: Any, now: float) -> None:
        lock, owner = message["lock"], message["owner"]
        if not self.grants_from <= now < self.leads_until or now < self.locks.get(lock, ("", 0))[1]:
            return
        self.locks[lock] = (owner, now + LOCK_LEASE)
        self.last_token += 1
        report(grants=lock, to=owner, token=self.last_token, **{"for": LOCK_LEASE})
        self.send(sender, owner=owner, token=self.last_token, lease=LOCK_LEASE)

    def on_release(self, message: Any) -> None:
        lock, owner = message["lock"], message["owner"]
        if self.locks.get(lock, ("", 0))[0] == owner:
            del self.locks[lock]
            report(ends=lock, to=owner)

    def step(self) -> None:
        now = time.monotonic()
        if now >= self.next_heartbeat:
            self.ask_for_support(now)
        self.socket.settimeout(max(self.next_heartbeat - now, 0.001))
        try:
            data, sender = self.socket.recvfrom(4096)
        except TimeoutError:
            return
        message, now = json.loads(data), time.monotonic()
        if message["type"] == "ask":
            self.on_ask(message, sender, now)
        elif message["type"] == "support":
            self.on_support(message, now)
        elif message["type"] == "acquire":
            self.on_acquire(message, sender, now)
        elif message["type"] == "release":
            self.on_release(message)


if __name__ == "__main__":
    node = Server()
    while True:
        node.step()
