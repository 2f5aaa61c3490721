"""Enrolls a student in a course when the payment provider's webhook reports a purchase."""

import os
from contextlib import closing

import psycopg2
import redis
from flask import Flask, request

WRONG = os.environ.get("VARIANT") == "wrong"
app = Flask(__name__)
cache = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1)


def connect():
    return psycopg2.connect(
        os.environ["DATABASE_URL"],
        connect_timeout=2,
        tcp_user_timeout=2000,
        options="-c idle_in_transaction_session_timeout=5s -c lock_timeout=2s",
    )


def is_first_delivery(sql, event):
    if WRONG:
        return cache.set(f"webhook:seen:{event}", 1, nx=True, ex=86400)
    sql.execute("INSERT INTO webhook_events VALUES (%s) ON CONFLICT DO NOTHING", [event])
    return sql.rowcount == 1


@app.post("/webhooks/purchase")
def purchase():
    event = int(request.form["event"])
    cache.hincrby("stats:webhooks", "purchase")
    with closing(connect()) as db:
        sql = db.cursor()
        if not is_first_delivery(sql, event):
            return "duplicate\n"
        sql.execute("SELECT id FROM courses WHERE product = %s", [request.form["product"]])
        (course,) = sql.fetchone()
        sql.execute("INSERT INTO enrollments (purchase, course) VALUES (%s, %s)", [event, course])
        sql.execute("INSERT INTO audit_log (message) VALUES (%s)", [f"enrolled buyer {event}"])
        db.commit()
    return "enrolled\n"


@app.errorhandler(psycopg2.Error)
@app.errorhandler(redis.RedisError)
def unavailable(error):
    app.logger.warning("the provider will retry: %s", error)
    return "try again\n", 503
