"""Records purchases on a credit account. A periodic job issues the account's statements."""

import os
import time
from contextlib import closing

import psycopg2
from flask import Flask

WRONG = os.environ.get("VARIANT") == "wrong"
OPTIONS = "-c lock_timeout=3s -c idle_in_transaction_session_timeout=5s"
app = Flask(__name__)


def connect():
    return closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=3, options=OPTIONS))


@app.post("/purchases/<int:cents>")
def purchase(cents):
    try:
        with connect() as db:
            sql = db.cursor()
            sql.execute("INSERT INTO purchases (account, cents) VALUES (1, %s)", [cents])
            sql.execute("UPDATE accounts SET owed = owed + %s WHERE id = 1", [cents])
            db.commit()
    except psycopg2.Error as error:
        app.logger.error("the purchase failed: %s", error)
        return "try again later\n", 503
    return "recorded\n", 201


def issue_statement():
    with connect() as db:
        if not WRONG:
            db.set_session(isolation_level="REPEATABLE READ")
        sql = db.cursor()
        sql.execute("SELECT owed FROM accounts WHERE id = 1")
        (owed,) = sql.fetchone()
        sql.execute("SELECT footer FROM templates WHERE name = 'statement'")
        (footer,) = sql.fetchone()
        time.sleep(0.04)  # Simulates rendering the first page.
        sql.execute("SELECT coalesce(sum(cents), 0) FROM purchases WHERE account = 1")
        (itemized,) = sql.fetchone()
        sql.execute(
            "INSERT INTO statements (account, owed, itemized, footer) VALUES (1, %s, %s, %s)",
            [owed, itemized, footer],
        )
        sql.execute("INSERT INTO job_log (job) VALUES ('statements')")
        db.commit()


if __name__ == "__main__":
    while True:
        try:
            issue_statement()
        except psycopg2.Error as error:
            print(f"no statement was issued: {error}", flush=True)
        time.sleep(0.7)
