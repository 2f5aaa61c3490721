#!/usr/bin/env python3
"""A client of the coordinator. The first argument is `right` or a mutant's name.

Each turn has a session of its own. The client counts its lease from the time of its request.
"""
import os
import socket
import sys
import time

MODE = sys.argv[1]
SERVER = (os.environ["LOCKSTEP_SERVERS"].split(",")[0], 7300)
LEASE = 3.6  # The server's 4 s, less a margin for clock drift.
TIMEOUT, POLL, STEP, REST = 0.5, 0.25, 0.3, 0.6


def report(event, more=""):
    print('{"%s": "job"%s}' % (event, more), flush=True)


class Connection:
    sock = None

    def call(self, command, session):
        """Return the reply, or None if it is unknown."""
        try:
            if self.sock is None:
                self.buffer = b""
                self.sock = socket.create_connection(SERVER, TIMEOUT)
                if MODE == "no-read-timeout":
                    self.sock.settimeout(None)
            self.sock.sendall(f"{command} {session}\n".encode())
            while b"\n" not in self.buffer:
                data = self.sock.recv(4096)
                if not data:
                    raise ConnectionError
                self.buffer += data
            line, self.buffer = self.buffer.split(b"\n", 1)
            return line.decode()
        except OSError as error:
            keep = MODE == "reuses-connection" and isinstance(error, TimeoutError)
            if self.sock and not keep:
                self.sock.close()
                self.sock = None
            return None


def hold(deadline):
    left = deadline - time.monotonic()
    if left > 2 * STEP:
        report("holds", ', "for": %.3f' % left)
    return left > 2 * STEP


def work(server, session, deadline):
    """Work in two steps, with a renewal between them. Return whether the lock was kept."""
    time.sleep(STEP)
    while time.monotonic() < deadline:
        sent = time.monotonic()
        reply = server.call("renew", session)
        if reply is None:
            time.sleep(POLL)
            continue
        # A renewal counts only if the previous lease covers its reply.
        if reply != "granted" or time.monotonic() >= deadline or not hold(sent + LEASE):
            return False
        time.sleep(STEP)
        return True
    return False


def main():
    server = Connection()
    while True:
        session = os.urandom(8).hex()
        report("wants")
        while True:
            deadline = time.monotonic() + LEASE
            if server.call("acquire", session) == "granted" and hold(deadline):
                break
            time.sleep(POLL)
        report("releases" if work(server, session, deadline) else "lost")
        for _ in range(3):
            if server.call("release", session):
                break
            time.sleep(POLL)
        time.sleep(REST)


main()
