#!/usr/bin/env python3
"""One server in a replication chain over TCP. The first argument is `right` or a mutant's name.

The head grants leases, and replies after the update has reached the tail. Only the tail has a
disk, and it accepts only the next version. The other servers keep a copy in memory. They discard
it if an update fails, and read it again from their successor.
"""
import json
import os
import socket
import sys
import threading
import time

MODE = sys.argv[1]
CHAIN = os.environ["LOCKSTEP_SERVERS"].split(",")
PLACE = CHAIN.index(os.environ["LOCKSTEP_NODE"])
PORT = 7700
STATE = "/var/tmp/record"
LEASE, DRIFT, TIMEOUT = 2.0, 1.1, 1.5


def save(state):
    while True:
        try:
            with open(STATE + ".new", "w") as file:
                file.write(json.dumps(state))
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


def load(initial):
    try:
        with open(STATE) as file:
            state = json.load(file)
    except FileNotFoundError:
        return initial
    # The previous process may have died before its last sync.
    save(state)
    return state


def report(event, fields):
    print(json.dumps({event: "job", **fields}), flush=True)


def forward(request):
    """Return the successor's answer, or None."""
    try:
        with socket.create_connection((CHAIN[PLACE + 1], PORT), TIMEOUT) as sock:
            sock.sendall(json.dumps(request).encode() + b"\n")
            with sock.makefile("rb") as stream:
                return json.loads(stream.readline())
    except (OSError, ValueError):
        return None


class Tail:
    def __init__(self):
        self.record = load({"version": 0, "owner": None})
        self.mutex = threading.Lock()

    def handle(self, request):
        with self.mutex:
            if request["type"] == "update":
                record = request["record"]
                if record["version"] != self.record["version"] + 1 and MODE != "any-version":
                    return None
                save(record)
                self.record = record
            return self.record


class Middle:
    def __init__(self):
        self.record = None

    def relay(self, request):
        record = self.record = forward(request)
        return record

    def handle(self, request):
        if request["type"] == "read":
            # An old copy is harmless, because the tail refuses an update that is based on it.
            return self.record or self.relay(request)
        if MODE == "acks-early":
            threading.Thread(target=self.relay, args=(request,), daemon=True).start()
            return request["record"]
        return self.relay(request)


class Head:
    def __init__(self):
        self.record = None
        self.expires = 0
        self.mutex = threading.Lock()

    def update(self, owner):
        record = {"version": self.record["version"] + 1, "owner": owner}
        self.record = forward({"type": "update", "record": record})
        if self.record and owner:
            report("grants", {"to": owner, "token": record["version"], "for": LEASE})
        self.expires = time.monotonic() + LEASE * DRIFT
        return self.record

    def decide(self, request):
        if not self.record:
            self.record = forward({"type": "read"})
            if not self.record:
                return None
            # The age of the lease is unknown, so it starts again.
            if MODE != "forgets-lease":
                self.expires = time.monotonic() + LEASE * DRIFT
        owner, client = self.record["owner"], request["client"]
        if request["type"] == "acquire":
            if owner is None or time.monotonic() >= self.expires:
                return self.update(client)
        elif owner == client:
            if request["token"] == self.record["version"] or MODE == "releases-by-name":
                report("ends", {"to": owner})
                return self.update(None)
        return None

    def handle(self, request):
        if not self.mutex.acquire(timeout=1.0):
            return None
        try:
            return self.decide(request)
        finally:
            self.mutex.release()


def answer(role, sock):
    try:
        with sock, sock.makefile("rb") as stream:
            sock.settimeout(10)
            reply = role.handle(json.loads(stream.readline()))
            sock.sendall(json.dumps(reply).encode() + b"\n")
    except (OSError, ValueError):
        pass


def main():
    role = Head() if PLACE == 0 else Tail() if PLACE == len(CHAIN) - 1 else Middle()
    listener = socket.create_server(("", PORT))
    while True:
        try:
            sock, _ = listener.accept()
        except OSError:
            continue
        threading.Thread(target=answer, args=(role, sock), daemon=True).start()


main()
