"""PostgreSQL's advisory lock behind PgBouncer. Only a transaction keeps one server connection."""

from lock import BaseLock
from stores.postgres import Postgres

SERVICE = "pgbouncer"
RIGHT = "risk"
FLAWS = {
    "session-lock": "pause",  # The next client of that server connection has the lock too.
}
LEFT_OUT = {"*": ["loop-gives-up", "schedule-tries", "once-waits", "once-gives-up", "tasks"]}


class Lock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.sql = Postgres("pgbouncer", 6432)

    async def attempt(self) -> bool:
        if self.flaw == "session-lock":
            return await self.sql("SELECT pg_try_advisory_lock(7)") == ["t"]
        await self.sql("BEGIN")
        if await self.sql("SELECT pg_try_advisory_xact_lock(7)") == ["t"]:
            return True
        await self.sql("ROLLBACK")
        return False

    async def release(self) -> None:
        await self.sql("SELECT pg_advisory_unlock(7)" if self.flaw == "session-lock" else "COMMIT")
