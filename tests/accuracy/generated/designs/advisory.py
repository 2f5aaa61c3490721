"""PostgreSQL's advisory lock. It ends with its connection, which any error closes."""

from lock import BaseLock
from stores.postgres import Postgres

SERVICE = "postgres"
RIGHT = "risk"
FLAWS = {
    "ends-with-statement": "pause",  # A transaction's lock is taken outside of a transaction.
}


class Lock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.sql = Postgres()

    async def attempt(self) -> bool:
        kind = "xact_lock" if self.flaw == "ends-with-statement" else "lock"
        return await self.sql(f"SELECT pg_try_advisory_{kind}(7)") == ["t"]

    async def release(self) -> None:
        await self.sql("SELECT pg_advisory_unlock(7)")
