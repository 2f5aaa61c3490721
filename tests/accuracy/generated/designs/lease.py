"""A key with a TTL, which only its owner deletes."""

from lock import LEASE_MS
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "no-expiry": "client-crash",  # A dead holder's key stays.
    "late-expiry": "client-crash",  # It stays after a crash between the two commands.
    "check-then-set": "pause",  # Two clients see no key, and both set it.
    "waiter-extends": "client-crash",  # Refused clients keep a dead holder's key alive.
    "refused-releases": "pause",  # A refused client deletes the holder's key.
    "blind-release": "pause",  # A late holder deletes its successor's key.
}


class Lock(RedisLock):
    async def attempt(self) -> bool:
        redis = self.redis
        if self.flaw == "no-expiry":
            return await redis("SETNX", "job", self.owner)
        if self.flaw == "late-expiry":
            is_new = await redis("SETNX", "job", self.owner)
            return is_new and await redis("PEXPIRE", "job", LEASE_MS)
        if self.flaw == "check-then-set":
            is_free = await redis("GET", "job") is None
            return is_free and await redis("SET", "job", self.owner, "PX", LEASE_MS) == "OK"
        if await redis("SET", "job", self.owner, "NX", "PX", LEASE_MS):
            return True
        if self.flaw == "waiter-extends":
            await redis("PEXPIRE", "job", LEASE_MS)
        if self.flaw == "refused-releases":
            await redis("DEL", "job")
        return False

    async def release(self) -> None:
        if self.flaw == "blind-release":
            await self.redis("DEL", "job")
        else:
            await super().release()
