"""A key in Consul that a session acquires. Each turn has its own session."""

from lock import BaseLock
from stores.consul import Consul

SERVICE = "consul:1"
RIGHT = "risk"
FLAWS = {
    "no-ttl": "client-crash",  # The session depends only on the agent, which outlives the holder.
    "deletes-key": "pause",  # A deletion ignores sessions, so a late holder frees another's lock.
}
LEFT_OUT = {
    "*": ["loop-gives-up", "schedule-tries", "once-waits", "once-gives-up", "threads", "tasks"],
}

TTL = "10s"  # Consul accepts no shorter one, and may wait twice as long.


class Lock(BaseLock):
    session = ""

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.consul = Consul()

    async def attempt(self) -> bool:
        if not (self.session and await self.consul("PUT", f"session/renew/{self.session}")):
            lease = {} if self.flaw == "no-ttl" else {"TTL": TTL}
            created = await self.consul("PUT", "session/create", LockDelay="1s", **lease)
            self.session = created["ID"]
        return await self.consul("PUT", f"kv/job?acquire={self.session}")

    async def give_up(self) -> None:
        session, self.session = self.session, ""
        if session:
            await self.consul("PUT", f"session/destroy/{session}")

    async def release(self) -> None:
        try:
            if self.flaw == "deletes-key":
                await self.consul("DELETE", "kv/job")
            else:
                await self.consul("PUT", f"kv/job?release={self.session}")
        finally:
            await self.give_up()
