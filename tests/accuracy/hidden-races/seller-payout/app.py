"""Records a seller's sales, and pays out what has not been paid yet.

Wrong: in READ COMMITTED, two payouts do not see each other, and both pay the whole balance.
"""
import os
from contextlib import closing

import psycopg2
from mini import serve

RIGHT = os.environ.get("VARIANT") == "right"
PAY_OUT = """
INSERT INTO payouts (amount)
SELECT (SELECT coalesce(sum(amount), 0) FROM sales)
     - (SELECT coalesce(sum(amount), 0) FROM payouts)
"""


def connect():
    return closing(psycopg2.connect(host=os.environ.get("DB_HOST", "db"), user="postgres"))


def sell(amount):
    with connect() as db:
        db.cursor().execute("INSERT INTO sales (amount) VALUES (%s)", (int(amount),))
        db.commit()


def pay_out(_):
    with connect() as db:
        cursor = db.cursor()
        if RIGHT:
            cursor.execute("SELECT pg_advisory_xact_lock(1)")
        cursor.execute(PAY_OUT)
        db.commit()


serve({"/sales": sell, "/payouts": pay_out})
