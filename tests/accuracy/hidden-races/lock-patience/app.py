"""Tops up prepaid credit under an advisory lock. A request waits up to 8 s for that lock.

Wrong: it ignores that the wait has failed. If the holder is paused for longer, a top-up is lost.
"""
import os
import time
from contextlib import closing

import psycopg2
from mini import serve

RIGHT = os.environ.get("VARIANT") == "right"
ATTEMPTS = 16


def connect():
    return closing(psycopg2.connect(host=os.environ.get("DB_HOST", "db"), user="postgres"))


def wait_for_lock(cursor):
    for _ in range(ATTEMPTS):
        cursor.execute("SELECT pg_try_advisory_xact_lock(1)")
        if cursor.fetchone()[0]:
            return True
        time.sleep(0.5)
    return False


def top_up(amount):
    try:
        with connect() as db:
            cursor = db.cursor()
            has_lock = wait_for_lock(cursor)
            if RIGHT and not has_lock:
                return 409
            cursor.execute("SELECT credit FROM phones WHERE id = 1")
            credit = cursor.fetchone()[0] + int(amount)
            cursor.execute("UPDATE phones SET credit = %s WHERE id = 1", (credit,))
            db.commit()
    except psycopg2.Error:
        return 503


serve({"/top-up": top_up})
