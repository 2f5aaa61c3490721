"""Adds deposits to a wallet under an advisory lock. Some clients send its UUID without hyphens.

Wrong: both spellings find the same row, but they have different locks.
"""
import os
import uuid
import zlib
from contextlib import closing

import psycopg2
from mini import serve

RIGHT = os.environ.get("VARIANT") == "right"


def connect():
    return closing(psycopg2.connect(host=os.environ.get("DB_HOST", "db"), user="postgres"))


def deposit(wallet):
    lock_name = uuid.UUID(wallet).hex if RIGHT else wallet
    with connect() as db:
        cursor = db.cursor()
        cursor.execute("SELECT pg_advisory_xact_lock(%s)", (zlib.crc32(lock_name.encode()),))
        cursor.execute("SELECT balance FROM wallets WHERE id = %s", (wallet,))
        balance = cursor.fetchone()[0] + 10
        cursor.execute("UPDATE wallets SET balance = %s WHERE id = %s", (balance, wallet))
        db.commit()


serve({"/deposit": deposit})
