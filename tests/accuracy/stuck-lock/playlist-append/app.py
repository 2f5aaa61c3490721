"""Appends tracks to a shared playlist. An advisory lock protects the positions."""

import os

import psycopg2
from flask import Flask

WRONG = os.environ["VARIANT"] == "wrong"
OPTIONS = "-c lock_timeout=2s -c idle_in_transaction_session_timeout=5s"
app = Flask(__name__)
connection = None


def database():
    """Returns this process's connection, and reconnects if it is broken."""
    global connection
    if connection is None or connection.closed:
        connection = psycopg2.connect(
            os.environ["DATABASE_URL"], connect_timeout=3, options=OPTIONS
        )
    return connection


@app.post("/playlists/<int:playlist>/tracks/<int:track>")
def append(playlist, track):
    db = database()
    try:
        with db.cursor() as sql:
            if WRONG:
                sql.execute("SELECT pg_advisory_lock(%s)", [playlist])
            else:
                sql.execute("SELECT pg_advisory_xact_lock(%s)", [playlist])
            sql.execute(
                "SELECT coalesce(max(position), 0) + 1 FROM entries WHERE playlist = %s",
                [playlist],
            )
            (position,) = sql.fetchone()
            sql.execute("INSERT INTO entries VALUES (%s, %s, %s)", [playlist, position, track])
            db.commit()
            if WRONG:
                sql.execute("SELECT pg_advisory_unlock(%s)", [playlist])
                db.commit()
    except psycopg2.Error as error:
        app.logger.warning("cannot append track %s: %s", track, error)
        try:
            db.rollback()
        except psycopg2.Error:
            db.close()
        return "try again\n", 503
    return {"position": position}, 201
