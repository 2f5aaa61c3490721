#!/usr/bin/env python3
"""A client of the lease server. It renews its lease, and stops at its own deadline."""
import json
import os
import socket
import time

ME = os.environ["LOCKSTEP_NODE"]
SERVER = (socket.gethostbyname(os.environ["LOCKSTEP_SERVERS"]), 7000)
TIMEOUT = 0.5
RETRY = 0.25
RENEW = 0.5
MARGIN = 0.9  # The part of a lease that the client uses.


def report(**fields):
    print(json.dumps(fields), flush=True)


def call(**request):
    try:
        with socket.socket() as link:
            link.settimeout(TIMEOUT)
            link.connect(SERVER)
            link.sendall(json.dumps(request).encode() + b"\n")
            with link.makefile("rb") as stream:
                return json.loads(stream.readline())
    except (OSError, ValueError):
        return {"result": "error"}


def ask_for_lease(**request):
    """Return the token and the deadline, which counts from before the request."""
    sent = time.monotonic()
    reply = call(**request)
    if reply["result"] == "granted":
        deadline = sent + reply["lease"] * MARGIN
        left = deadline - time.monotonic()
        if left > 0.1:
            report(holds="job", token=reply["token"], **{"for": round(left, 3)})
            return reply["token"], deadline
    return None


def work(token, deadline, seconds):
    done = time.monotonic() + seconds
    while True:
        time.sleep(max(0, min(RENEW, min(done, deadline) - time.monotonic())))
        now = time.monotonic()
        if now >= deadline:
            report(lost="job")
            return
        if now >= done:
            report(releases="job")
            return
        renewed = ask_for_lease(op="renew", token=token)
        if renewed:
            deadline = renewed[1]


def take_turn(seconds):
    owner = ME + ":" + os.urandom(6).hex()
    report(wants="job")
    while not (lease := ask_for_lease(op="acquire", owner=owner)):
        time.sleep(RETRY * (0.5 + os.urandom(1)[0] / 256))
    work(*lease, seconds)
    for _ in range(3):
        if call(op="release", token=lease[0])["result"] != "error":
            break
        time.sleep(RETRY)


turn = 0
while True:
    turn += 1
    # Every fourth job is longer than one lease.
    take_turn(2.8 if turn % 4 == 0 else 0.3)
    time.sleep(0.6 + os.urandom(1)[0] / 320)
