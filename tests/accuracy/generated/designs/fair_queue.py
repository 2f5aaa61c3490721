"""A lease that only the first client of a queue may take. Each attempt renews a waiter's place."""

from lock import LEASE_MS
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "dead-waiter-stays": "client-crash",  # A client that dies in the queue blocks it.
}

JOIN = """redis.call('set', 'waits:' .. ARGV[1], 1, 'PX', ARGV[2])
if not redis.call('lpos', KEYS[2], ARGV[1]) then redis.call('rpush', KEYS[2], ARGV[1]) end """
PURGE = """while redis.call('exists', 'waits:' .. redis.call('lindex', KEYS[2], 0)) == 0 do
redis.call('lpop', KEYS[2]) end """
TAKE = """if redis.call('lindex', KEYS[2], 0) ~= ARGV[1] then return 0 end
if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
redis.call('lpop', KEYS[2]) return 1"""


class Lock(RedisLock):
    async def attempt(self) -> bool:
        script = JOIN + ("" if self.flaw == "dead-waiter-stays" else PURGE) + TAKE
        return await self.redis("EVAL", script, 2, "job", "job:queue", self.owner, LEASE_MS)

    async def give_up(self) -> None:
        await self.redis("LREM", "job:queue", 0, self.owner)
