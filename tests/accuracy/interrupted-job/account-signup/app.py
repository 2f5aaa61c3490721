"""Creates accounts. A failure of the optional analytics write must not fail a signup."""

import os
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

WRONG = os.environ.get("VARIANT") == "wrong"


def track(cursor, account):
    # A failed statement aborts the transaction, unless it is rolled back to a savepoint.
    if not WRONG:
        cursor.execute("SAVEPOINT analytics")
    try:
        cursor.execute("INSERT INTO analytics VALUES (%s, 'signup')", [account])
    except psycopg2.Error as error:
        print("analytics skipped:", error, flush=True)
        if not WRONG:
            cursor.execute("ROLLBACK TO SAVEPOINT analytics")


def sign_up(account):
    connection = psycopg2.connect(
        os.environ["DATABASE_URL"],
        connect_timeout=3,
        options="-c idle_in_transaction_session_timeout=5s",
    )
    with closing(connection) as db, db, db.cursor() as cursor:
        cursor.execute("INSERT INTO accounts VALUES (%s)", [account])
        cursor.execute("INSERT INTO preferences VALUES (%s, 'en')", [account])
        track(cursor, account)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            sign_up(int(self.path.split("/")[2]))
            status = 201
        except psycopg2.Error as error:
            print("signup failed:", error, flush=True)
            status = 500
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


if __name__ == "__main__":
    ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
