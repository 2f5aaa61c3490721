"""Redlock: leases on two of three servers, of which enough remains for the work."""

import time

import runtime
from lock import LEASE, LEASE_MS, POLL, WORK, BaseLock
from stores.redis import RELEASE, Redis

SERVICE = "redis:3"
RIGHT = "risk"
FLAWS = {
    "minority": "pause",  # 3 // 2 servers are enough, so a split vote has two winners.
    "counts-errors": "connection-reset",  # Two failed calls count as a majority.
}


class Lock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.servers = [Redis(f"redis-{number}", timeout=0.5) for number in (1, 2, 3)]

    async def grants(self, redis: Redis) -> bool:
        try:
            return await redis("SET", "job", self.owner, "NX", "PX", LEASE_MS) == "OK"
        except OSError:
            return self.flaw == "counts-errors"

    async def attempt(self) -> bool:
        self.owner = runtime.unique()  # An earlier attempt's release may still arrive.
        deadline = time.monotonic() + LEASE
        grants = sum([await self.grants(redis) for redis in self.servers])
        needed = 1 if self.flaw == "minority" else 2
        if grants >= needed and deadline - time.monotonic() > 2 * WORK:
            return True
        await self.release()
        return False

    async def wait(self) -> None:
        await runtime.sleep(POLL + runtime.jitter(POLL))

    async def release(self) -> None:
        for redis in self.servers:
            await runtime.ignoring_errors(redis("EVAL", RELEASE, 1, "job", self.owner))
