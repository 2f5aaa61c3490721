"""A key without a TTL has its owner's deadline, and others take it over after that time."""

import time

from lock import LEASE
from stores.redis import RELEASE, RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "local-time": "time-zone",  # To a client further east, every deadline has passed.
}

ACQUIRE = """local old = redis.call('get', KEYS[1])
if old and tonumber(string.match(old, '%S+')) > tonumber(ARGV[2]) then return 0 end
redis.call('set', KEYS[1], ARGV[1]) return 1"""


class Lock(RedisLock):
    value = ""

    def now(self) -> float:
        return time.time() + (time.localtime().tm_gmtoff if self.flaw == "local-time" else 0)

    async def attempt(self) -> bool:
        self.value = f"{self.now() + LEASE:.3f} {self.owner}"
        return await self.redis("EVAL", ACQUIRE, 1, "job", self.value, f"{self.now():.3f}")

    async def release(self) -> None:
        await self.redis("EVAL", RELEASE, 1, "job", self.value)
