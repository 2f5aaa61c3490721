"""A row in PostgreSQL with an owner and a deadline. One statement inserts it or takes it over."""

import runtime
from lock import LEASE, BaseLock
from stores.postgres import Postgres

SERVICE = "postgres"
RIGHT = "risk"
FLAWS = {
    "no-takeover": "client-crash",  # A dead holder's row stays, although it has expired.
}

CREATE = "CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text, expires timestamptz)"
TAKE_OVER = "UPDATE SET owner = excluded.owner, expires = excluded.expires "
TAKE_OVER += "WHERE locks.expires < now()"
UNDEFINED_TABLE = "42P01"


class Lock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.sql = Postgres()

    async def attempt(self) -> bool:
        action = "NOTHING" if self.flaw == "no-takeover" else TAKE_OVER
        insert = (
            "INSERT INTO locks (name, owner, expires) "
            f"VALUES ('job', '{self.owner}', now() + interval '{LEASE} seconds') "
            f"ON CONFLICT (name) DO {action} RETURNING owner"
        )
        try:
            return bool(await self.sql(insert))
        except OSError as error:
            if UNDEFINED_TABLE not in str(error):
                raise
        await runtime.ignoring_errors(self.sql(CREATE))  # It fails if another client is faster.
        return bool(await self.sql(insert))

    async def release(self) -> None:
        await self.sql(f"DELETE FROM locks WHERE name = 'job' AND owner = '{self.owner}'")
