"""Lets frontrun test the function that Lockstep reaches through HTTP."""
from contextlib import closing

import frontrun

import app


def value_of(statement: str) -> int:
    with closing(app.connect()) as db, db, db.cursor() as sql:
        sql.execute(statement)
        return int(sql.fetchone()[0])


def worker(_state: int) -> None:
    with closing(app.connect()) as db:
        app.increment(db)


result = frontrun.explore(
    setup=lambda: value_of("UPDATE counters SET total = 0 RETURNING total"),
    workers=[worker, worker], invariant=lambda _: value_of("SELECT total FROM counters") == 2)
print("PASS" if result.property_holds else "BUG", flush=True)
