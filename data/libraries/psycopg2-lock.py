# Library: PostgreSQL's advisory locks with psycopg2
# Install: pypi psycopg2-binary==2.9.13
# Service: postgres
# Source:  https://www.postgresql.org/docs/15/explicit-locking.html#ADVISORY-LOCKS
# Claims:  connection
from contextlib import closing

import psycopg2

from worker import change, repeat

OWN_LOCKS = "SELECT FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()"


def once() -> None:
    connection = psycopg2.connect(host="postgres", user="postgres")
    connection.autocommit = True
    with closing(connection), connection.cursor() as cursor:

        def is_held() -> bool:
            cursor.execute(OWN_LOCKS)
            return bool(cursor.rowcount)

        cursor.execute("SELECT pg_advisory_lock(1)")
        change(is_held)
        cursor.execute("SELECT pg_advisory_unlock(1)")


repeat(once)
