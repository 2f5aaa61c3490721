"""Counts likes. The wrong variant reads the row before its transaction begins."""
import os
import sqlite3
from wsgiref.simple_server import make_server

db = sqlite3.connect("/dev/shm/shared/blog.db")
db.execute("CREATE TABLE IF NOT EXISTS posts AS SELECT 0 AS likes")


def like(request, respond):
    with db:
        if os.environ["VARIANT"] == "right":
            db.execute("BEGIN IMMEDIATE")
        [(likes,)] = db.execute("SELECT likes FROM posts")
        db.execute("UPDATE posts SET likes = ?", [likes + 1])
    respond("204 No Content", [])
    return []


make_server("", 8000, like).serve_forever()
