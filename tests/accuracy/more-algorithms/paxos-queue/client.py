#!/usr/bin/env python3
"""A queue lock in a Paxos register. The first argument is `right` or a mutant's name.

The register's value is a queue of client numbers, and the first client holds the lock.
There is no lease. A client that restarts continues from its place in the queue.
"""
import os
import socket
import struct
import sys
import time

MODE = sys.argv[1]
ME = int(os.environ["LOCKSTEP_NODE"].rsplit("-", 1)[1])
STORES = os.environ["LOCKSTEP_SERVERS"].split(",")
MAJORITY = len(STORES) // 2 + 1
PORT = 7400
HEADER = struct.Struct("!B8sQ")
PEEK, PREPARE, ACCEPT, VALUE, PROMISE, ACCEPTED, REFUSED = range(1, 8)
POLL, WORK, REST = 0.25, 0.4, 0.6


def report(event):
    print('{"%s": "job"}' % event, flush=True)


def jitter():
    return os.urandom(1)[0] / 256


class Register:
    def __init__(self):
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.highest = 0

    def ask(self, kind, ballot=0, value=b"", needed=MAJORITY, timeout=1.0):
        """Return the ballots and values of enough replicas, or None."""
        request = os.urandom(8)
        for store in STORES:
            try:
                self.sock.sendto(HEADER.pack(kind, request, ballot) + value, (store, PORT))
            except OSError:
                pass
        deadline = time.monotonic() + timeout
        replies, refusals = {}, set()
        while len(replies) < needed:
            left = deadline - time.monotonic()
            if left <= 0 or len(refusals - set(replies)) > len(STORES) - needed:
                return None
            self.sock.settimeout(left)
            try:
                data, store = self.sock.recvfrom(512)
            except OSError:
                continue
            answer, answered, number = HEADER.unpack_from(data)
            self.highest = max(self.highest, number)
            if answered != request:
                continue
            if answer == REFUSED:
                refusals.add(store)
            else:
                key = len(replies) if MODE == "counts-duplicates" else store
                replies[key] = number, data[HEADER.size:]
        return list(replies.values())

    def change(self, function):
        """Apply an idempotent function to the value, and return the result."""
        failures = 0
        while True:
            self.ask(PEEK)
            ballot = self.highest = (self.highest // 256 + 1) * 256 + ME
            timeout = min(1.0 + failures, 5.0)
            promises = self.ask(PREPARE, ballot, timeout=timeout)
            if promises:
                latest = promises[0] if MODE == "first-promise" else max(promises)
                value = function(latest[1])
                if self.ask(ACCEPT, ballot, value, timeout=timeout):
                    return value
            failures += 1
            time.sleep(0.2 + jitter() * min(0.2 * failures, 2.0))


def join(queue):
    return queue if ME in queue else queue + bytes([ME])


def leave(queue):
    return queue.replace(bytes([ME]), b"")


def acquire(register):
    queue = register.change(join)
    while queue[0] != ME:
        time.sleep(POLL)
        # A peek is only a hint. A full round confirms it.
        replies = register.ask(PEEK, needed=1 if MODE == "trusts-one-replica" else MAJORITY)
        if replies and join(max(replies)[1])[0] == ME:
            if MODE == "trusts-one-replica":
                return
            queue = register.change(join)


def main():
    register = Register()
    while True:
        time.sleep(REST * (0.5 + jitter()))
        report("wants")
        acquire(register)
        report("holds")
        time.sleep(WORK)
        report("releases")
        register.change(leave)


main()
