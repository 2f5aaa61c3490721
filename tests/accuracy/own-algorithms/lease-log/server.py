#!/usr/bin/env python3
"""A central lease server with a write-ahead log.

Each TCP connection carries one JSON request and its reply. Renewals are not logged, so a
restart gives the logged holder a whole new lease. The first argument selects the variant.
"""
import json
import os
import select
import socket
import sys
import time

VARIANT = sys.argv[1]
PORT = 7000
PATH = os.path.join(os.environ.get("LOCKSTEP_DATA", "/var/tmp"), "leases.log")
LEASE = 2.0
MAX_RECORDS = 9


def report(**fields):
    print(json.dumps(fields), flush=True)


def write_record(path, mode, record, sync=True):
    with open(path, mode) as file:
        file.write(json.dumps(record) + "\n")
        file.flush()
        if sync:
            os.fsync(file.fileno())


class Leases:
    def __init__(self):
        self.state = {"token": 0, "owner": None, "time": 0}
        self.records = 0
        self.replay()
        self.expires = time.monotonic() + LEASE
        if VARIANT == "replays-old-deadline":
            self.expires -= time.time() - self.state["time"]
        # This also removes a torn record, and syncs whatever a crash left unsynced.
        self.compact(self.state)

    def replay(self):
        if not os.path.exists(PATH):
            return
        with open(PATH) as file:
            for line in file:
                try:
                    self.state = json.loads(line)
                except ValueError:
                    break

    def compact(self, snapshot):
        while True:
            try:
                write_record(PATH + ".new", "w", snapshot)
                os.replace(PATH + ".new", PATH)
                directory = os.open(os.path.dirname(PATH), os.O_RDONLY)
                try:
                    os.fsync(directory)
                finally:
                    os.close(directory)
                self.records = 0
                return
            except OSError:
                time.sleep(0.2)

    def commit(self, token, owner):
        self.state = {"token": token, "owner": owner, "time": time.time()}
        try:
            write_record(PATH, "a", self.state, sync=VARIANT != "no-fsync")
            self.records += 1
        except OSError:
            if VARIANT != "ignores-sync-error":
                self.compact(self.state)
        if self.records >= MAX_RECORDS:
            if VARIANT == "snapshot-omits-owner":
                self.compact({**self.state, "owner": None})
            else:
                self.compact(self.state)

    def grant(self):
        report(grants="job", to=self.state["owner"], token=self.state["token"], **{"for": LEASE})
        self.expires = time.monotonic() + LEASE
        return {"result": "granted", "token": self.state["token"], "lease": LEASE}

    def end(self):
        report(ends="job", to=self.state["owner"])
        self.commit(self.state["token"], None)

    def handle(self, request):
        if self.state["owner"] and time.monotonic() >= self.expires:
            self.end()
        owner, token = self.state["owner"], self.state["token"]
        if request["op"] == "acquire":
            if owner is None:
                self.commit(token + 1, request["owner"])
            elif owner != request["owner"]:
                return {"result": "busy"}
            return self.grant()
        is_current = owner is not None and request["token"] == token
        if request["op"] == "renew":
            return self.grant() if is_current else {"result": "expired"}
        if is_current or (owner and VARIANT == "releases-any-token"):
            self.end()
        return {"result": "released"}


def serve():
    leases = Leases()
    listener = socket.create_server(("", PORT))
    listener.setblocking(False)
    print("listening", flush=True)
    buffers = {}
    while True:
        for link in select.select([listener, *buffers], [], [])[0]:
            try:
                if link is listener:
                    buffers[listener.accept()[0]] = b""
                    continue
                data = link.recv(4096)
                buffers[link] += data
                if data.endswith(b"\n"):
                    reply = leases.handle(json.loads(buffers[link]))
                    link.sendall(json.dumps(reply).encode() + b"\n")
                elif data:
                    continue
            except OSError:
                pass
            if link is not listener:
                del buffers[link]
                link.close()


serve()
