"""A key without a TTL names the owner. Others take it over when the owner's own key has expired."""

from lock import LEASE_MS
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
# Each flaw is in the takeover, so it needs a crash first.
FLAWS = {
    "late-expiry": "client-crash",  # After a second crash, the new owner seems alive forever.
    "unchecked": "client-crash,pause",  # Two clients see the dead owner, and both take over.
}

ACQUIRED, ABANDONED = 1, 2
CLAIM = """redis.call('set', KEYS[1], ARGV[1])
redis.call('set', 'alive:' .. ARGV[1], 1, 'PX', ARGV[2]) return 1"""
ACQUIRE = """local owner = redis.call('get', KEYS[1])
if owner then return redis.call('exists', 'alive:' .. owner) == 1 and 0 or 2 end """ + CLAIM
IF_ABANDONED = """local owner = redis.call('get', KEYS[1])
if owner and redis.call('exists', 'alive:' .. owner) == 1 then return 0 end """
CLAIM_FOREVER = "redis.call('mset', KEYS[1], ARGV[1], 'alive:' .. ARGV[1], 1) return 1"


class Lock(RedisLock):
    async def run(self, script: str) -> int:
        return await self.redis("EVAL", script, 1, "job", self.owner, LEASE_MS)

    async def attempt(self) -> bool:
        if (state := await self.run(ACQUIRE)) != ABANDONED:
            return state == ACQUIRED
        if self.flaw == "late-expiry":
            is_taken = await self.run(IF_ABANDONED + CLAIM_FOREVER)
            return is_taken and await self.redis("PEXPIRE", f"alive:{self.owner}", LEASE_MS)
        script = CLAIM if self.flaw == "unchecked" else IF_ABANDONED + CLAIM
        return await self.run(script) == ACQUIRED
