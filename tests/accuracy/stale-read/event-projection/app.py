"""Appends events to a log, and projects them into a read model."""

import os
import sys
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

WRONG = os.environ.get("VARIANT") == "wrong"
APPEND_LOCK = 41


def connect():
    return psycopg2.connect(
        os.environ["DATABASE_URL"],
        connect_timeout=3,
        keepalives_idle=2,
        keepalives_interval=1,
        keepalives_count=3,
        options="-c idle_in_transaction_session_timeout=5s",
    )


def append(parcel):
    with closing(connect()) as db, db, db.cursor() as cursor:
        if not WRONG:
            # The lock makes events commit in the order of their IDs.
            cursor.execute("SELECT pg_advisory_xact_lock(%s)", [APPEND_LOCK])
        cursor.execute("INSERT INTO events (parcel) VALUES (%s)", [parcel])


def project_batch(db):
    with db, db.cursor() as cursor:
        cursor.execute("SELECT last_id FROM checkpoint FOR UPDATE")
        (last_id,) = cursor.fetchone()
        cursor.execute("SELECT id, parcel FROM events WHERE id > %s ORDER BY id", [last_id])
        events = cursor.fetchall()
        for _, parcel in events:
            cursor.execute("INSERT INTO shipped_parcels VALUES (%s)", [parcel])
        if events:
            cursor.execute("UPDATE checkpoint SET last_id = %s", [events[-1][0]])


def project():
    while True:
        try:
            with closing(connect()) as db:
                while True:
                    project_batch(db)
                    time.sleep(0.25)
        except psycopg2.Error as error:
            print("projection failed:", error, flush=True)
            time.sleep(0.5)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            append(int(self.path.split("/")[2]))
            status = 201
        except psycopg2.Error as error:
            print("append failed:", error, flush=True)
            status = 500
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


if __name__ == "__main__":
    if sys.argv[1] == "projector":
        project()
    else:
        ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
