#!/usr/bin/env python3
"""A client of the replication chain. The first argument is `right` or a mutant's name.

The client gets a lease from the head, and increments a counter with its fencing token.
"""
import json
import os
import socket
import sys
import time

MODE = sys.argv[1]
ME = os.environ["LOCKSTEP_NODE"]
HEAD = os.environ["LOCKSTEP_SERVERS"].split(",")[0]
PORT = 7700
LEASE, TIMEOUT, POLL, WORK, REST = 2.0, 3.0, 0.4, 0.6, 1.2


def report(event, fields={}):
    print(json.dumps({event: "job", **fields}), flush=True)


def rest(seconds):
    time.sleep(seconds * (0.5 + os.urandom(1)[0] / 256))


def call(kind, **fields):
    """Return the new lock record, or None."""
    try:
        with socket.create_connection((HEAD, PORT), TIMEOUT) as sock:
            sock.sendall(json.dumps({"type": kind, "client": ME, **fields}).encode() + b"\n")
            with sock.makefile("rb") as stream:
                return json.loads(stream.readline())
    except (OSError, ValueError):
        return None


def counter(method, token, body=""):
    """Return the body of the resource's reply, or None if the request failed."""
    request = (f"{method} /counter HTTP/1.1\r\nHost: resource\r\nConnection: close\r\n"
               f"Fencing-Token: {token}\r\nContent-Length: {len(body)}\r\n\r\n{body}")
    try:
        with socket.create_connection(("resource", 80), TIMEOUT) as sock:
            sock.sendall(request.encode())
            with sock.makefile("rb") as stream:
                header, _, content = stream.read().partition(b"\r\n\r\n")
    except OSError:
        return None
    return content if header[9:10] == b"2" else None


def acquire():
    """Return the fencing token and the end of the lease."""
    while True:
        start = time.monotonic()
        record = call("acquire")
        if MODE == "lease-from-reply":
            start = time.monotonic()
        if record and time.monotonic() + WORK < start + LEASE:
            return record["version"], start + LEASE
        rest(POLL)


def main():
    while True:
        rest(REST)
        report("wants")
        token, deadline = acquire()
        report("holds", {"token": token, "for": round(deadline - time.monotonic(), 3)})
        value = counter("GET", token)
        time.sleep(WORK)
        if value and time.monotonic() < deadline:
            counter("PUT", token, str(int(value) + 1))
        report("releases")
        call("release", token=token)


main()
