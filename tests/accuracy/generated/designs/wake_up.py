"""A lease whose release wakes one waiter through a list. Waiters also try again each second."""

from lock import LEASE_MS
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "trusts-signal": "pause",  # A woken waiter overwrites the key of a client that was faster.
}
# A client that tries only once waits for no signal.
LEFT_OUT = {"trusts-signal": ["schedule-tries", "once-tries"]}

RELEASE = """if redis.call('get', KEYS[1]) ~= ARGV[1] then return end
redis.call('del', KEYS[1], KEYS[2]) redis.call('rpush', KEYS[2], 1)"""


class Lock(RedisLock):
    is_woken = False

    async def attempt(self) -> bool:
        condition = [] if self.flaw == "trusts-signal" and self.is_woken else ["NX"]
        self.is_woken = False
        return await self.redis("SET", "job", self.owner, *condition, "PX", LEASE_MS) == "OK"

    async def wait(self) -> None:
        self.is_woken = await self.redis("BLPOP", "job:signal", 1) is not None

    async def release(self) -> None:
        await self.redis("EVAL", RELEASE, 2, "job", "job:signal", self.owner)
