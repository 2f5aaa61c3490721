"""Counts likes. The wrong variant reads the row without locking it."""
import os
from wsgiref.simple_server import make_server

import psycopg2

LOCK = " FOR UPDATE" if os.environ["VARIANT"] == "right" else ""


def like(request, respond):
    with psycopg2.connect(os.environ["DATABASE_URL"]) as db, db.cursor() as cursor:
        cursor.execute("SELECT likes FROM posts WHERE id = 1" + LOCK)
        cursor.execute("UPDATE posts SET likes = %s WHERE id = 1", [cursor.fetchone()[0] + 1])
    respond("204 No Content", [])
    return []


make_server("", 8000, like).serve_forever()
