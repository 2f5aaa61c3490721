"""Reserves a block of 100 receipt numbers for a terminal that works offline.

Wrong: nextval and setval are separate steps, so two terminals can get overlapping blocks.
"""
import os
from contextlib import closing

import psycopg2
from mini import serve

RIGHT = os.environ.get("VARIANT") == "right"
BLOCK_SIZE = 100


def connect():
    return closing(psycopg2.connect(host=os.environ.get("DB_HOST", "db"), user="postgres"))


def reserve(terminal):
    with connect() as db:
        cursor = db.cursor()
        if RIGHT:
            cursor.execute("SELECT pg_advisory_xact_lock(1)")
        cursor.execute("SELECT nextval('receipt_numbers')")
        first = cursor.fetchone()[0]
        last = first + BLOCK_SIZE - 1
        cursor.execute("SELECT setval('receipt_numbers', %s)", (last,))
        cursor.execute("INSERT INTO blocks VALUES (%s, %s, %s)", (int(terminal), first, last))
        db.commit()


serve({"/blocks": reserve})
