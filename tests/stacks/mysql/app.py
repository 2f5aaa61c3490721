"""Counts likes. The wrong variant reads the row without locking it."""
import os
from wsgiref.simple_server import make_server

import pymysql

LOCK = " FOR UPDATE" if os.environ["VARIANT"] == "right" else ""


def like(request, respond):
    with pymysql.connect(host=os.environ["DB_HOST"], user=os.environ["DB_USER"],
                         database=os.environ["DB_NAME"]) as db, db.cursor() as cursor:
        cursor.execute("SELECT likes FROM posts WHERE id = 1" + LOCK)
        cursor.execute("UPDATE posts SET likes = %s WHERE id = 1", [cursor.fetchone()[0] + 1])
        db.commit()
    respond("204 No Content", [])
    return []


make_server("", 8000, like).serve_forever()
