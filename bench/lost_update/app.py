"""A counter that loses updates at PostgreSQL's default isolation level."""
import functools
import os
from typing import Any

import psycopg2


def connect() -> Any:
    return psycopg2.connect(os.environ["DATABASE_URL"])


def increment(db: Any) -> None:
    with db, db.cursor() as sql:
        sql.execute("SELECT total FROM counters WHERE id = 1")
        sql.execute("UPDATE counters SET total = %s WHERE id = 1", [sql.fetchone()[0] + 1])


connection = functools.cache(connect)


def app(_request: Any, respond: Any) -> list[bytes]:
    increment(connection())
    respond("200 OK", [("Content-Length", "0")])
    return []
