"""A lease around work that calls the resource. It is released even if that call fails."""

import runtime
from lock import LEASE_MS, WORK
from stores.connection import Connection
from stores.redis import RedisLock

SERVICE = "redis"
RIGHT = "risk"
FLAWS = {
    "skips-release": "work-error",  # After failed work, the key stays until its lease ends.
}


class Lock(RedisLock):
    has_failed = False

    async def attempt(self) -> bool:
        return await self.redis("SET", "job", self.owner, "NX", "PX", LEASE_MS) == "OK"

    async def work(self) -> bool:
        resource = Connection("resource", 80, timeout=0.5)
        self.has_failed = False
        try:
            with resource:
                await resource.open()
                resource.send(b"GET /job HTTP/1.1\r\nConnection: close\r\n\r\n")
                await resource.receive()
            await runtime.sleep(WORK)
        except OSError:
            self.has_failed = True
        return True

    async def release(self) -> None:
        if not (self.has_failed and self.flaw == "skips-release"):
            await super().release()
