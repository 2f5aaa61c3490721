"""A lease without scripts or NX: WATCH protects each check until the change."""

from lock import LEASE_MS
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "late-watch": "pause",  # WATCH follows the check, and misses a change between the two.
}


class Lock(RedisLock):
    async def change_if(self, owner: str | None, *command: object) -> bool:
        if self.flaw != "late-watch":
            await self.redis("WATCH", "job")
        if await self.redis("GET", "job") != owner:
            await self.redis("UNWATCH")
            return False
        if self.flaw == "late-watch":
            await self.redis("WATCH", "job")
        await self.redis("MULTI")
        await self.redis(*command)
        return await self.redis("EXEC") is not None

    async def attempt(self) -> bool:
        return await self.change_if(None, "SET", "job", self.owner, "PX", LEASE_MS)

    async def release(self) -> None:
        await self.change_if(self.owner, "DEL", "job")
