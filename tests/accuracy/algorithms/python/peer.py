"""The parts that the peers in Python share: datagrams, stable storage, and taking turns."""

import _socket  # The module socket takes longer to import than a whole run.
import os
import sys
import time

FLAW = os.environ.get("FLAW", "right")
NODES = os.environ["LOCKSTEP_SERVERS"].split(",")
ME = NODES.index(os.environ["LOCKSTEP_NODE"])
OTHERS = [node for node in range(len(NODES)) if node != ME]
PORT = 7000
RESEND = 0.5
NEVER = float("inf")


def has(flaw):
    return flaw == FLAW


def later(least, most):
    return time.monotonic() + least + (most - least) * os.urandom(1)[0] / 255


def report(event):
    os.write(sys.stdout.fileno(), b'{"%s": "job"}\n' % event.encode())


class Peer:
    """Thinks, wants the lock, works and releases it, forever. A message is a kind and a number."""

    def __init__(self):
        self.wants = self.holds = False
        self.next_step = later(0, 0.5)
        self.addresses = [(_socket.gethostbyname(node), PORT) for node in NODES]
        self.socket = _socket.socket(_socket.AF_INET, _socket.SOCK_DGRAM)
        self.socket.bind(("0.0.0.0", PORT))
        directory = os.environ["LOCKSTEP_DATA"]
        self.file = os.open(f"{directory}/state", os.O_RDWR | os.O_CREAT)
        os.fsync(os.open(directory, os.O_RDONLY))
        os.fsync(self.file)  # A crash may have come between a write and its sync.

    def load(self):
        return [int(word) for word in os.pread(self.file, 64, 0).split()]

    def save(self, *numbers, syncs=True):
        """The state fits in one sector, so a power loss cannot tear it."""
        os.pwrite(self.file, " ".join(map(str, numbers)).ljust(64).encode(), 0)
        if syncs:
            os.fsync(self.file)

    def send(self, node, kind, number):
        try:
            self.socket.sendto(f"{kind} {number}".encode(), self.addresses[node])
        except OSError:
            pass  # The same as a lost datagram.

    def enter(self):
        self.wants, self.holds = False, True
        self.next_step = later(0.2, 0.8)
        report("holds")

    def step(self):
        if self.holds:
            report("releases")
            self.holds, self.next_step = False, later(0, 2)
            self.release()
        else:
            report("wants")
            self.wants, self.next_step = True, NEVER
            self.request()

    def run(self):
        print("started", flush=True)
        next_resend = time.monotonic() + RESEND
        while True:
            now = time.monotonic()
            if now >= self.next_step:
                self.step()
            elif now >= next_resend:
                next_resend = now + RESEND
                self.resend()
            else:
                self.wait(min(self.next_step, next_resend) - now)

    def wait(self, seconds):
        self.socket.settimeout(seconds + 0.001)
        try:
            data, sender = self.socket.recvfrom(64)
        except OSError:
            return
        kind, number = data.decode().split()
        self.receive(self.addresses.index(sender), kind, int(number))
