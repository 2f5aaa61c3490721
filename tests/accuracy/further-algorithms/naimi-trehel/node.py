#!/usr/bin/env python3
"""The Naimi-Trehel lock over UDP. The first argument is `right` or a mutant's name.

A request follows the `parent` pointers to the last requester, and reverses them on its way.
Messages have sequence numbers, and stay in an outbox until the receiver acknowledges them.
A node saves its state before it sends anything, so it can continue after a restart.
"""
import json
import os
import socket
import sys
import time

MODE = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
PEERS = [peer for peer in os.environ["LOCKSTEP_PEERS"].split(",") if peer]
FIRST = min(PEERS + [ME])
PORT = 7500
STATE = "/var/tmp/node"
REPEAT, WORK, REST = 0.5, 0.4, 0.8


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


class Node:
    def __init__(self):
        self.state = load({
            "parent": None if ME == FIRST else FIRST,
            "next": None,
            "token": 0 if ME == FIRST else None,
            "requesting": False,
            "outbox": [],
            "sent": dict.fromkeys(PEERS, 0),
            "received": dict.fromkeys(PEERS, 0),
        })
        if MODE == "forgets-next":
            self.state["next"] = None
        if MODE == "forgets-numbers":
            self.state["received"] = {}
        self.attempts = {}
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.sock.bind(("", PORT))

    def transmit(self, message):
        try:
            self.sock.sendto(json.dumps(message).encode(), (message["to"], PORT))
        except OSError:
            pass

    def post(self, peer, kind, value):
        self.state["sent"][peer] += 1
        self.state["outbox"].append({
            "type": kind, "from": ME, "to": peer, "seq": self.state["sent"][peer], "value": value})

    def flush(self):
        """Send each message that is new or due for a repeat."""
        attempts = {}
        for message in list(self.state["outbox"]):
            key = message["to"], message["seq"]
            count, due = self.attempts.get(key, (0, 0))
            if due <= time.monotonic():
                if MODE == "gives-up" and count == 8:
                    self.state["outbox"].remove(message)
                    continue
                self.transmit(message)
                count, due = count + 1, time.monotonic() + REPEAT
            attempts[key] = count, due
        self.attempts = attempts

    def hand_over(self, peer):
        self.post(peer, "token", self.state["token"])
        self.state["token"] = None

    def deliver(self, kind, value):
        state = self.state
        if kind == "token":
            state["token"] = value
            return
        if state["parent"]:
            self.post(state["parent"], "request", value)
        elif state["requesting"]:
            state["next"] = value
        else:
            self.hand_over(value)
        state["parent"] = value

    def receive(self, message):
        state, peer, number = self.state, message["from"], message["seq"]
        if message["type"] == "ack":
            state["outbox"] = [m for m in state["outbox"] if m["to"] != peer or m["seq"] > number]
            return
        last = state["received"].get(peer, number - 1)
        fresh = number > last if MODE == "skips-gaps" else number == last + 1
        if fresh:
            last = state["received"][peer] = number
            self.deliver(message["type"], message["value"])
            if MODE != "acks-before-saving":
                save(state)
        self.transmit({"type": "ack", "from": ME, "to": peer, "seq": last})
        if fresh and MODE == "acks-before-saving":
            save(state)

    def step(self, timeout):
        self.flush()
        self.sock.settimeout(min(timeout, REPEAT))
        try:
            data = self.sock.recv(512)
        except OSError:
            return
        self.receive(json.loads(data))

    def serve(self, seconds):
        deadline = time.monotonic() + seconds
        while (left := deadline - time.monotonic()) > 0:
            self.step(left)

    def acquire(self):
        state = self.state
        if not state["requesting"]:
            state["requesting"] = True
            if state["parent"]:
                self.post(state["parent"], "request", ME)
                state["parent"] = None
            save(state)
        while state["token"] is None:
            self.step(REPEAT)
        state["token"] += 1
        save(state)
        return state["token"]

    def release(self):
        state = self.state
        state["requesting"] = False
        if state["next"]:
            self.hand_over(state["next"])
            state["next"] = None
        save(state)


def main():
    node = Node()
    while True:
        node.serve(REST * (0.5 + os.urandom(1)[0] / 256))
        report("wants")
        report("holds", token=node.acquire())
        node.serve(WORK)
        report("releases")
        node.release()


main()
