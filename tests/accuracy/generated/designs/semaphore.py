"""Two permits in a sorted set, whose scores are their deadlines on the server's clock."""

from lock import LEASE_MS
from stores.redis import NOW, RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "leaks": "client-crash",  # Nobody removes a dead holder's permit.
    "count-then-add": "pause",  # Two clients see the last free permit, and both take it.
}

PERMITS = 2
PURGE = "redis.call('zremrangebyscore', KEYS[1], '-inf', now) "
IF_FREE = f"if redis.call('zcard', KEYS[1]) >= {PERMITS} then return 0 end "
ADD = "redis.call('zadd', KEYS[1], now + ARGV[2], ARGV[1]) "


class Lock(RedisLock):
    details = f', "permits": {PERMITS}'

    async def run(self, steps: str) -> bool:
        return await self.redis("EVAL", f"{NOW}{steps}return 1", 1, "job", self.owner, LEASE_MS)

    async def attempt(self) -> bool:
        if self.flaw == "count-then-add":
            return await self.run(PURGE + IF_FREE) and await self.run(ADD)
        return await self.run(("" if self.flaw == "leaks" else PURGE) + IF_FREE + ADD)

    async def release(self) -> None:
        await self.redis("ZREM", "job", self.owner)
