#!/usr/bin/env python3
"""One replica of a Paxos register. The first argument is `right` or a mutant's name.

A datagram has a kind, a request ID, a ballot and a value. The replica saves before it replies.
"""
import os
import socket
import struct
import sys
import time

MODE = sys.argv[1]
PORT = 7400
STATE = "/var/tmp/register"
HEADER = struct.Struct("!B8sQ")
BALLOTS = struct.Struct("!QQ")
PEEK, PREPARE, ACCEPT, VALUE, PROMISE, ACCEPTED, REFUSED = range(1, 8)


def save(promised, accepted, value):
    while True:
        try:
            with open(STATE + ".new", "wb") as file:
                file.write(BALLOTS.pack(promised, accepted) + value)
                file.flush()
                if MODE != "no-sync":
                    os.fsync(file.fileno())
            os.replace(STATE + ".new", STATE)
            if MODE != "no-sync":
                directory = os.open("/var/tmp", os.O_RDONLY)
                try:
                    os.fsync(directory)
                finally:
                    os.close(directory)
            return
        except OSError:
            time.sleep(0.5)


def load():
    try:
        with open(STATE, "rb") as file:
            data = file.read()
        return *BALLOTS.unpack_from(data), data[BALLOTS.size:]
    except (FileNotFoundError, struct.error):
        return 0, 0, b""


def main():
    promised, accepted, value = load()
    # The previous process may have died before its last sync.
    save(promised, accepted, value)
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sock.bind(("", PORT))
    while True:
        try:
            data, client = sock.recvfrom(512)
        except OSError:
            continue
        kind, request, ballot = HEADER.unpack_from(data)
        least = accepted if MODE == "ignores-promise" else promised
        if kind == PEEK:
            reply = HEADER.pack(VALUE, request, accepted) + value
        elif kind == PREPARE and ballot > promised:
            promised = ballot
            save(promised, accepted, value)
            reply = HEADER.pack(PROMISE, request, accepted) + value
        elif kind == ACCEPT and ballot >= least:
            promised, accepted, value = max(promised, ballot), ballot, data[HEADER.size:]
            save(promised, accepted, value)
            reply = HEADER.pack(ACCEPTED, request, accepted)
        else:
            reply = HEADER.pack(REFUSED, request, promised)
        try:
            sock.sendto(reply, client)
        except OSError:
            pass


main()
