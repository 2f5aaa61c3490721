"""Books places in workshops, under a lock on the workshop's row."""

import os
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pymysql

WRONG = os.environ.get("VARIANT") == "wrong"
DATABASE = urlsplit(os.environ["DATABASE_URL"])


def connect():
    return pymysql.connect(
        host=DATABASE.hostname,
        port=DATABASE.port,
        user=DATABASE.username,
        password=DATABASE.password,
        database=DATABASE.path[1:],
        connect_timeout=3,
        read_timeout=10,
        init_command="SET SESSION idle_transaction_timeout = 5",
    )


def book(guest):
    # Four consecutive guests want the same workshop, which has three places.
    workshop = guest // 4 % 1000
    with closing(connect()) as db, db.cursor() as cursor:
        cursor.execute("SELECT cents FROM prices WHERE name = 'standard'")
        (cents,) = cursor.fetchone()
        if not WRONG:
            # Under REPEATABLE READ, the first read fixes the snapshot. Discard that snapshot.
            db.rollback()
        cursor.execute("SELECT places FROM workshops WHERE id = %s FOR UPDATE", [workshop])
        (places,) = cursor.fetchone()
        cursor.execute("SELECT count(*) FROM bookings WHERE workshop = %s", [workshop])
        if cursor.fetchone()[0] >= places:
            db.rollback()
            return 409
        time.sleep(0.02)  # Render the ticket.
        cursor.execute(
            "INSERT INTO bookings (workshop, guest, cents) VALUES (%s, %s, %s)",
            [workshop, guest, cents],
        )
        db.commit()
        return 201


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            status = book(int(self.path.split("/")[2]))
        except pymysql.Error as error:
            print("booking failed:", error, flush=True)
            status = 500
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


if __name__ == "__main__":
    ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
