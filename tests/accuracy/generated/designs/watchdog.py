"""A lease that is shorter than the work. A watchdog renews it, and stops the work if it is lost."""

import time

import runtime
from lock import POLL
from stores.redis import Redis, RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "dies-after-error": "connection-reset",  # The work goes on without renewals.
    "survives-release": "pause",  # The watchdog renews with SET, and overwrites later holders.
    "restores": "timer-race",  # A renewal that the release overtakes sets the key again.
}
# A watchdog cannot outlive a process that exits after its release.
LEFT_OUT = {"survives-release": ["once-waits", "once-gives-up", "once-tries"]}

LEASE, RENEWAL, STEP, STEPS = 3, 0.75, 0.5, 10
RENEW = """if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('pexpire', KEYS[1], ARGV[2])"""
RESTORE = """local owner = redis.call('get', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
return redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])"""
OVERWRITE = "return redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2])"


class Lock(RedisLock):
    held_as = ""  # the owner, until the hold ends
    deadline = 0.0

    async def attempt(self) -> bool:
        self.deadline = time.monotonic() + LEASE
        return await self.redis("SET", "job", self.owner, "NX", "PX", LEASE * 1000) == "OK"

    async def work(self) -> bool:
        self.held_as = self.owner
        runtime.spawn(self.watch(self.owner, self.deadline))
        for _ in range(STEPS):
            await runtime.sleep(STEP)
            if not self.held_as:
                return False
        self.held_as = ""
        return True

    async def watch(self, owner: str, deadline: float) -> None:
        survives = self.flaw == "survives-release"
        redis = Redis(timeout=1 if self.flaw == "restores" else 0.5)
        script = OVERWRITE if survives else RESTORE if self.flaw == "restores" else RENEW
        await runtime.sleep(RENEWAL)
        while self.held_as == owner or survives:
            start = time.monotonic()
            try:
                if not await redis("EVAL", script, 1, "job", owner, LEASE * 1000):
                    break
                deadline = start + LEASE
                await runtime.sleep(RENEWAL)
            except OSError:
                if self.flaw == "dies-after-error":
                    return
                if time.monotonic() >= deadline:
                    break
                await runtime.sleep(POLL)
        if self.held_as == owner:
            self.held_as = ""
