"""A key in NATS that ends with its bucket's maximum age. Each write expects the last revision."""

from lock import BaseLock
from stores.nats import Nats

SERVICE = "nats"
RIGHT = "risk"
FLAWS = {
    "overwrites-deletion": "pause",  # Two clients see a deleted key, and both put a value.
    "blind-release": "pause",  # A late holder deletes its successor's key.
}
LEFT_OUT = {
    "*": ["loop-gives-up", "schedule-tries", "once-waits", "once-gives-up", "threads", "tasks"],
}


class Lock(BaseLock):
    revision = 0

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.nats = Nats()

    async def attempt(self) -> bool:
        last, is_held = await self.nats.get()
        if is_held:
            return False
        is_blind = last and self.flaw == "overwrites-deletion"
        self.revision = await self.nats.put(self.owner, None if is_blind else last)
        return self.revision > 0

    async def release(self) -> None:
        await self.nats.put(None, None if self.flaw == "blind-release" else self.revision)
