#!/usr/bin/env python3
"""A tournament of Peterson locks on ABD registers. The argument is `right` or a mutant's name.

A client writes its level to its own register, and its number to the match's `victim` register.
It wins the match if no rival has reached that level, or if a rival becomes the victim.
There is no lease. After a restart, a client completes its last write, and leaves the tournament.
"""
import json
import os
import socket
import sys
import time

MODE = sys.argv[1]
ME = int(os.environ["LOCKSTEP_NODE"].rsplit("-", 1)[1]) - 1
REPLICAS = os.environ["LOCKSTEP_SERVERS"].split(",")
MAJORITY = len(REPLICAS) // 2 + 1
PORT = 7800
STATE = "/var/tmp/writes"
LEVELS = 3
REPEAT, POLL, WORK, REST = 0.5, 0.25, 0.6, 1.0
EMPTY = [[0, 0], 0]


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


def report(event):
    print('{"%s": "job"}' % event, flush=True)


class Registers:
    def __init__(self):
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.written = {} if MODE == "timestamp-restarts" else load({})
        if self.written:
            self.ask("store", self.written)

    def ask(self, kind, registers):
        """Repeat a request until a majority replies, and return the replies."""
        request = {"type": kind, "id": os.urandom(8).hex(), "registers": registers}
        replies, attempts, due = {}, 0, 0
        while len(replies) < MAJORITY:
            if time.monotonic() >= due:
                if MODE == "ignores-failed-write" and kind == "store" and attempts == 3:
                    break
                for replica in REPLICAS:
                    try:
                        self.sock.sendto(json.dumps(request).encode(), (replica, PORT))
                    except OSError:
                        pass
                attempts, due = attempts + 1, time.monotonic() + REPEAT
            self.sock.settimeout(max(due - time.monotonic(), 0.05))
            try:
                data, sender = self.sock.recvfrom(4096)
            except OSError:
                continue
            reply = json.loads(data)
            if reply["id"] == request["id"]:
                replies[sender] = reply["registers"]
        return list(replies.values())

    def query(self):
        """Return the latest entry of each register, and whether a majority has them all."""
        replies, latest = self.ask("query", {}), {}
        for reply in replies:
            for name, entry in reply.items():
                if entry[0] > latest.get(name, EMPTY)[0]:
                    latest[name] = entry
        return latest, all(reply == latest for reply in replies)

    def read(self):
        latest, settled = self.query()
        if not settled:
            self.ask("store", latest)
        return {name: entry[1] for name, entry in latest.items()}

    def write(self, name, value, shared=False):
        known = self.query()[0] if shared else self.written
        stamp = [known.get(name, EMPTY)[0][0] + 1, 0 if MODE == "no-tie-break" else ME]
        self.written[name] = [stamp, value]
        save(self.written)
        self.ask("store", {name: self.written[name]})


def acquire(registers):
    for level in range(1, LEVELS + 1):
        victim = f"victim-{level}-{ME >> level}"
        rivals = [n for n in range(1 << LEVELS) if n >> (level - 1) == (ME >> (level - 1)) ^ 1]
        if MODE == "victim-first":
            registers.write(victim, ME, shared=True)
            registers.write(f"level-{ME}", level)
        else:
            registers.write(f"level-{ME}", level)
            registers.write(victim, ME, shared=True)
        while True:
            values = registers.read()
            if values.get(victim) != ME or all(values.get(f"level-{n}", 0) < level for n in rivals):
                break
            time.sleep(POLL)


def main():
    if ME >= 1 << LEVELS:
        sys.exit(f"error: the tournament has room for only {1 << LEVELS} clients")
    registers = Registers()
    while True:
        registers.write(f"level-{ME}", 0)
        time.sleep(REST * (0.5 + os.urandom(1)[0] / 256))
        report("wants")
        acquire(registers)
        report("holds")
        time.sleep(WORK)
        report("releases")


main()
