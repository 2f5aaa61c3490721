"""A lease that three peers grant by majority vote. A new peer abstains for one lease."""

import _socket
import time

import runtime
from lock import LEASE, BaseLock

SERVICE = "peers"
RIGHT = "risk"
FLAWS = {
    "forgetful": "client-crash",  # Restarted peers vote at once, although they have voted before.
    "endless-votes": "client-crash",  # The votes for a dead holder never expire.
}
# A peer must keep running to vote.
LEFT_OUT = {"*": ["once-waits", "once-gives-up", "once-tries"]}

PEERS, PORT = ["client-1", "client-2", "client-3"], 7000
BALLOT, WORK = 0.25, 2
addresses: dict[str, str] = {}


def datagram_socket() -> _socket.socket:
    return _socket.socket(type=_socket.SOCK_DGRAM | _socket.SOCK_NONBLOCK)


async def serve(flaw: str) -> None:
    socket = datagram_socket()
    socket.bind(("", PORT))
    chosen, until = b"", 0 if flaw == "forgetful" else time.monotonic() + LEASE
    while True:
        try:
            await runtime.ready(socket, 60)
            message, sender = socket.recvfrom(100)
            verb, ballot = message.split()
            if verb == b"ASK" and time.monotonic() >= until:
                chosen = ballot
                until = float("inf") if flaw == "endless-votes" else time.monotonic() + LEASE
                socket.sendto(b"YES " + ballot, sender)
            elif verb == b"FREE" and ballot == chosen:
                chosen, until = b"", 0
        except OSError:
            pass


class Lock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.socket = datagram_socket()

    def broadcast(self, verb: str) -> None:
        for peer in PEERS:
            try:
                if peer not in addresses:
                    addresses[peer] = _socket.gethostbyname(peer.encode())
                self.socket.sendto(f"{verb} {self.owner}".encode(), (addresses[peer], PORT))
            except OSError:
                pass

    async def attempt(self) -> bool:
        await runtime.sleep(runtime.jitter(BALLOT))  # Simultaneous peers would split the vote.
        self.owner, voters = runtime.unique(), set()
        end = time.monotonic() + BALLOT
        self.broadcast("ASK")
        while (left := end - time.monotonic()) > 0:
            if len(voters) >= 2:
                return True
            try:
                await runtime.ready(self.socket, left)
                message, sender = self.socket.recvfrom(100)
            except OSError:
                continue
            if message.decode() == f"YES {self.owner}":
                voters.add(sender)
        await self.release()
        return False

    async def work(self) -> bool:
        await runtime.sleep(WORK)
        return True

    async def release(self) -> None:
        self.broadcast("FREE")
