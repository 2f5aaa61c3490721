"""A lease with a fencing token. No resource checks the token, so two holders remain a risk."""

from lock import LEASE_MS
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "counter-deleted": "pause",  # The release deletes the counter too, so tokens repeat.
}

ACQUIRE = """if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
return redis.call('incr', KEYS[2])"""
RELEASE_ALL = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', unpack(KEYS)) end"


class Lock(RedisLock):
    async def attempt(self) -> bool:
        token = await self.redis("EVAL", ACQUIRE, 2, "job", "job:token", self.owner, LEASE_MS)
        self.details = f', "token": {token}'
        return token > 0

    async def release(self) -> None:
        if self.flaw == "counter-deleted":
            await self.redis("EVAL", RELEASE_ALL, 2, "job", "job:token", self.owner)
        else:
            await super().release()
