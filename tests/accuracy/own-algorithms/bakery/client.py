#!/usr/bin/env python3
"""Lamport's bakery algorithm over replicated registers, with binary messages over UDP.

Each client writes only its own register. Reads and writes wait for a majority of the replicas,
so a read sees every completed write. The first argument selects the variant.
"""
import os
import socket
import struct
import sys
import time

VARIANT = sys.argv[1]
ME = int(os.environ["LOCKSTEP_NODE"].rsplit("-", 1)[1])
REPLICAS = [socket.gethostbyname(name) for name in os.environ["LOCKSTEP_SERVERS"].split(",")]
PATH = "/var/tmp/bakery-starts"
HEADER = struct.Struct("!BQ")
REGISTER = struct.Struct("!HQ?I")
READ, VALUES, WRITE, WRITTEN = 1, 2, 3, 4
WORK = 0.3
RESEND = 0.3
POLL = 0.15


def report(event):
    print('{"%s": "job"}' % event, flush=True)


def count_start():
    """Append one byte for each start, and return the number of starts."""
    while True:
        try:
            with open(PATH, "ab") as file:
                file.write(b".")
                file.flush()
                os.fsync(file.fileno())
            directory = os.open(os.path.dirname(PATH), os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)
            return os.path.getsize(PATH)
        except OSError:
            time.sleep(0.2)


class Registers:
    def __init__(self):
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        # Request IDs and versions come from this counter, which rises across restarts.
        self.counter = count_start() << 32

    def ask_majority(self, kind, body=b""):
        self.counter += 1
        senders, replies, resend_at = [], [], 0
        while len(replies) <= len(REPLICAS) // 2:
            if time.monotonic() >= resend_at:
                for replica in REPLICAS:
                    if replica not in senders:
                        self.send(replica, HEADER.pack(kind, self.counter) + body)
                resend_at = time.monotonic() + RESEND
            self.socket.settimeout(max(0.001, resend_at - time.monotonic()))
            try:
                data, (sender, _) = self.socket.recvfrom(4096)
            except OSError:
                continue
            if HEADER.unpack_from(data)[1] != self.counter:
                continue
            if sender not in senders or VARIANT == "counts-duplicates":
                senders.append(sender)
                replies.append(data[HEADER.size:])
        return replies

    def send(self, replica, data):
        try:
            self.socket.sendto(data, (replica, 7000))
        except OSError:
            pass

    def write(self, choosing, ticket):
        self.ask_majority(WRITE, REGISTER.pack(ME, self.counter, choosing, ticket))

    def read_others(self):
        versions, values = {}, {}
        for reply in self.ask_majority(READ):
            for client, version, choosing, ticket in REGISTER.iter_unpack(reply):
                if version > versions.get(client, 0) or VARIANT == "last-reply-wins":
                    versions[client], values[client] = version, (choosing, ticket)
        values.pop(ME, None)
        return values


def acquire(registers):
    if VARIANT != "no-choosing-flag":
        registers.write(True, 0)
    mine = 1 + max((ticket for _, ticket in registers.read_others().values()), default=0)
    registers.write(False, mine)
    while any(choosing or (ticket and (ticket, client) < (mine, ME))
              for client, (choosing, ticket) in registers.read_others().items()):
        time.sleep(POLL)


def main():
    registers = Registers()
    while True:
        # This releases the lock, or a ticket from before a restart.
        registers.write(False, 0)
        time.sleep(0.4 + os.urandom(1)[0] / 320)
        report("wants")
        acquire(registers)
        report("holds")
        time.sleep(WORK)
        report("releases")


main()
