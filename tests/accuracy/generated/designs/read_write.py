"""A read-write lock: a lease for the writer, and a sorted set of the readers' deadlines."""

import os

from lock import LEASE_MS
from stores.redis import NOW, RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "readers-stay": "client-crash",  # A dead reader keeps all writers out.
    "check-then-write": "pause",  # A reader enters after the writer has seen none.
}

READ = """if redis.call('exists', KEYS[1]) == 1 then return 0 end
redis.call('zadd', KEYS[2], now + ARGV[2], ARGV[1]) """
PURGE = "redis.call('zremrangebyscore', KEYS[2], '-inf', now) "
IF_FREE = "if redis.call('exists', KEYS[1], KEYS[2]) > 0 then return 0 end "
WRITE = "if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end "


class Lock(RedisLock):
    # Every second client starts as a writer. The roles alternate, so readers starve no writer.
    reads = int(os.environ["LOCKSTEP_NODE"][-1]) % 2 == 0

    def begin(self) -> None:
        super().begin()
        self.reads = not self.reads
        self.details = ', "shared": true' if self.reads else ""

    async def run(self, steps: str) -> bool:
        script = f"{NOW}{steps}return 1"
        return await self.redis("EVAL", script, 2, "job", "job:readers", self.owner, LEASE_MS)

    async def attempt(self) -> bool:
        if self.reads:
            return await self.run(READ)
        if self.flaw == "check-then-write":
            return await self.run(PURGE + IF_FREE) and await self.run(WRITE)
        return await self.run(("" if self.flaw == "readers-stay" else PURGE) + IF_FREE + WRITE)

    async def release(self) -> None:
        if self.reads:
            await self.redis("ZREM", "job:readers", self.owner)
        else:
            await super().release()
