#!/usr/bin/python3
"""A lock with fencing tokens, which PySyncObj replicates with a journal on disk.

A client sends one line per connection: `acquire CLIENT 0` or `release CLIENT TOKEN`. The reply is
the new token, or 0. To test it, run:

    lockstep test ./pysyncobj_worker.py --service '3x ./pysyncobj_server.py' --resource fence-all
"""

import json
import os
import socketserver
import time

from pysyncobj import SyncObj, SyncObjConf, SyncObjConsumer, SyncObjException, replicated

LEASE = 3
MARGIN = 0.5  # The servers' clocks may differ by this much.
TIMEOUT = 1
LEADER = 2  # PySyncObj does not export its states.


def report(**fields: object) -> None:
    os.write(1, json.dumps(fields).encode() + b"\n")  # One write keeps the threads' lines apart.


class Lock(SyncObjConsumer):  # type: ignore[misc]
    def __init__(self) -> None:
        super().__init__()
        self.token = 0
        self.expires = 0.0

    @replicated  # type: ignore[misc]
    def acquire(self, now: float) -> int:
        if now < self.expires:
            return 0
        self.token += 1
        self.expires = now + LEASE
        return self.token

    @replicated  # type: ignore[misc]
    def release(self, token: int) -> None:
        if token == self.token:
            self.expires = 0.0


def grant(client: str) -> int:
    start = time.time()
    token: int = lock.acquire(start, sync=True, timeout=TIMEOUT)
    remaining = start + LEASE - time.time()
    if not token or remaining < LEASE / 2:  # After a pause, too little of the lease may remain.
        return 0
    report(grants="job", to=f"{client}:{token}", token=token, **{"for": remaining - MARGIN})
    return token


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        words = self.rfile.readline().decode().split()
        if len(words) != 3:
            return
        verb, client, held = words
        token = 0
        try:
            if verb == "release":
                report(ends="job", to=f"{client}:{held}")
                lock.release(int(held), sync=True, timeout=TIMEOUT)
            else:
                token = grant(client)
        except SyncObjException:
            pass  # The client tries again, and a lock that was granted anyway expires.
        self.wfile.write(b"%d\n" % token)


def on_state_changed(old: int, new: int) -> None:
    if new == LEADER:
        report(leads="main", term=raft.raftCurrentTerm)
    elif old == LEADER:
        report(follows="main")


lock = Lock()
raft = SyncObj(
    os.environ["LOCKSTEP_NODE"] + ":7000",
    [peer + ":7000" for peer in os.environ["LOCKSTEP_PEERS"].split(",")],
    SyncObjConf(
        journalFile=os.environ["LOCKSTEP_DATA"] + "/journal",
        fullDumpFile=os.environ["LOCKSTEP_DATA"] + "/snapshot",
        onStateChanged=on_state_changed,
    ),
    consumers=[lock],
)
raft.addOnTickCallback(os.sync)  # PySyncObj never syncs its files, so a power loss would undo them.
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("0.0.0.0", 7001), Handler).serve_forever()
