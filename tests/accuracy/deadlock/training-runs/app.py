"""Stores the state of machine learning runs. The first report of a run creates its row."""

import os
import time
from contextlib import closing
from urllib.parse import urlsplit

import pymysql
from flask import Flask, request

WRONG = os.environ.get("VARIANT") == "wrong"
URL = urlsplit(os.environ["DATABASE_URL"])
app = Flask(__name__)


def connect():
    return pymysql.connect(
        host=URL.hostname,
        user=URL.username,
        password=URL.password,
        database=URL.path[1:],
        connect_timeout=3,
        read_timeout=5,
        init_command="SET innodb_lock_wait_timeout = 3, idle_transaction_timeout = 5",
    )


def store(sql, run, state):
    exists = WRONG and sql.execute("SELECT state FROM runs WHERE id = %s FOR UPDATE", [run])
    time.sleep(0.03)  # Simulates validating the run's parameters.
    if exists:
        sql.execute("UPDATE runs SET state = %s WHERE id = %s", [state, run])
    elif WRONG:
        sql.execute("INSERT INTO runs VALUES (%s, %s)", [run, state])
    else:
        sql.execute(
            "INSERT INTO runs VALUES (%s, %s) ON DUPLICATE KEY UPDATE state = VALUES(state)",
            [run, state],
        )


@app.put("/runs/<int:run>")
def report(run):
    try:
        with closing(connect()) as db:
            sql = db.cursor()
            sql.execute("SELECT name FROM projects WHERE id = 1")
            (project,) = sql.fetchone()
            store(sql, run, request.form["state"])
            sql.execute("INSERT INTO api_log (project, run) VALUES (%s, %s)", [project, run])
            db.commit()
    except pymysql.MySQLError as error:
        app.logger.error("run %d was not stored: %s", run, error)
        return "try again later\n", 503
    return {"run": run}
