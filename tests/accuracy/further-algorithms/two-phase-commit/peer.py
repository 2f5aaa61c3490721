#!/usr/bin/env python3
"""A lock that two-phase commit replicates over TCP. The argument is `right` or a mutant's name.

Every peer stores the lock's owner and a version, which is the fencing token. A peer coordinates
its own acquires and releases. A participant that misses a decision asks the coordinator for it.
The coordinator saves only commits, so an unknown transaction is an aborted one.
"""
import json
import os
import socket
import sys
import threading
import time

MODE = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
PEERS = [peer for peer in os.environ["LOCKSTEP_PEERS"].split(",") if peer]
PORT = 7600
STATE = "/var/tmp/replica"
TIMEOUT, DOUBT, POLL, WORK, REST = 3.0, 0.7, 0.3, 0.4, 1.0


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


def report(event, **fields):
    print(json.dumps({event: "job", **fields}), flush=True)


def rest(seconds):
    time.sleep(seconds * (0.5 + os.urandom(1)[0] / 256))


def call(peer, kind, change):
    """Return the peer's answer, or None."""
    try:
        with socket.create_connection((peer, PORT), TIMEOUT) as sock:
            sock.sendall(json.dumps({"type": kind, "change": change}).encode() + b"\n")
            with sock.makefile("rb") as stream:
                return json.loads(stream.readline())
    except (OSError, ValueError):
        return None


class Replica:
    def __init__(self):
        self.state = load({"version": 0, "owner": None, "prepared": None, "committed": None})
        self.mutex = threading.Lock()
        self.active = None

    def prepare(self, change):
        with self.mutex:
            if self.state["prepared"] or change["version"] != self.state["version"] + 1:
                return "no"
            self.state["prepared"] = change
            save(self.state)
            return "yes"

    def finish(self, decision, change):
        with self.mutex:
            state = self.state
            if state["prepared"] == change or (MODE == "any-abort" and decision == "abort"):
                if decision == "commit":
                    state.update(version=change["version"], owner=change["owner"])
                    if change["by"] == ME:
                        state["committed"] = change["id"]
                state["prepared"] = None
                save(state)
            return "done"

    def outcome(self, change):
        # One ID is enough. The next commit needs every vote, so everyone knows this outcome then.
        with self.mutex:
            if change["id"] == self.state["committed"]:
                return "commit"
            if change["id"] == self.active and MODE != "pending-is-abort":
                return "pending"
            return "abort"

    def answer(self, sock):
        try:
            with sock, sock.makefile("rb") as stream:
                sock.settimeout(10)
                request = json.loads(stream.readline())
                kind, change = request["type"], request["change"]
                if kind == "prepare":
                    reply = self.prepare(change)
                elif kind == "outcome":
                    reply = self.outcome(change)
                else:
                    reply = self.finish(kind, change)
                sock.sendall(json.dumps(reply).encode() + b"\n")
        except (OSError, ValueError):
            pass

    def listen(self, listener):
        while True:
            try:
                sock, _ = listener.accept()
            except OSError:
                continue
            threading.Thread(target=self.answer, args=(sock,), daemon=True).start()

    def resolve(self):
        """Ask for the outcome of a transaction that stays prepared."""
        while True:
            change = self.state["prepared"]
            time.sleep(DOUBT)
            if change and change == self.state["prepared"]:
                decision = call(change["by"], "outcome", change)
                if decision is None and MODE == "aborts-on-timeout":
                    decision = "abort"
                if decision in ("commit", "abort"):
                    self.finish(decision, change)

    def replace(self, old, new):
        """Try to change the owner. Return the new version, or None."""
        with self.mutex:
            if self.state["owner"] != old:
                return None
            self.active = os.urandom(8).hex()
            change = {"id": self.active, "by": ME, "version": self.state["version"] + 1,
                      "owner": new}
        if self.prepare(change) == "no":
            return None
        agreed = ("yes", None) if MODE == "silence-is-yes" else ("yes",)
        unanimous = all(call(peer, "prepare", change) in agreed for peer in PEERS)
        decision = "commit" if unanimous else "abort"
        if MODE != "decides-last":
            self.finish(decision, change)
        for peer in PEERS:
            call(peer, decision, change)
        if MODE == "decides-last":
            self.finish(decision, change)
        self.active = None
        return change["version"] if unanimous else None

    def release(self):
        while self.state["owner"] == ME and not self.replace(ME, None):
            rest(POLL)


def main():
    replica = Replica()
    listener = socket.create_server(("", PORT))
    threading.Thread(target=replica.listen, args=(listener,), daemon=True).start()
    threading.Thread(target=replica.resolve, daemon=True).start()
    # The previous process may have died as the owner.
    replica.release()
    while True:
        rest(REST)
        report("wants")
        while not (token := replica.replace(None, ME)):
            rest(POLL)
        report("holds", token=token)
        time.sleep(WORK)
        report("releases")
        replica.release()


main()
