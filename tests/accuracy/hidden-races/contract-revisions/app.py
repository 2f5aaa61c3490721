"""Saves a contract's text, and adds it to a history that is ordered by revision number.

Wrong: it draws the number before it locks the contract. The save with the lower number can then
commit last, so the newest revision in the history is not the contract's text.
"""
import os
from contextlib import closing

import psycopg2
from mini import serve

RIGHT = os.environ.get("VARIANT") == "right"


def connect():
    return closing(psycopg2.connect(host=os.environ.get("DB_HOST", "db"), user="postgres"))


def save(edition):
    text = f"Terms, edition {edition}"
    with connect() as db:
        cursor = db.cursor()
        if RIGHT:
            cursor.execute("SELECT id FROM contracts WHERE id = 1 FOR UPDATE")
        cursor.execute("INSERT INTO revisions (text) VALUES (%s)", (text,))
        cursor.execute("UPDATE contracts SET text = %s WHERE id = 1", (text,))
        db.commit()


serve({"/contract": save})
