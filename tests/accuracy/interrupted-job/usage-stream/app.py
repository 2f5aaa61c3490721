"""Accepts usage events into a Redis stream. Consumers copy them to the billing database."""

import os
import socket
import time
from contextlib import closing

import psycopg2
import redis
from flask import Flask

WRONG = os.environ.get("VARIANT") == "wrong"
STREAM, GROUP = "usage", "billing"
store = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=2, decode_responses=True)
app = Flask(__name__)


@app.post("/usage/<int:event>")
def accept(event):
    try:
        store.xadd(STREAM, {"event": event, "units": 3})
    except redis.RedisError:
        return "try again later\n", 503
    return "accepted\n", 202


def next_entries(consumer):
    if not WRONG:
        abandoned = store.xautoclaim(STREAM, GROUP, consumer, 3000, count=5)[1]
        if abandoned:
            return abandoned
    streams = store.xreadgroup(GROUP, consumer, {STREAM: ">"}, count=5, block=1000)
    return streams[0][1] if streams else []


def bill(fields):
    url = os.environ["DATABASE_URL"]
    with closing(psycopg2.connect(url, connect_timeout=3, tcp_user_timeout=3000)) as db:
        db.autocommit = True
        db.cursor().execute(
            "INSERT INTO usage VALUES (%(event)s, %(units)s) ON CONFLICT DO NOTHING", fields
        )


def retry(action, *arguments):
    while True:
        try:
            return action(*arguments)
        except (psycopg2.Error, redis.RedisError) as error:
            print(f"retrying after an error: {error}", flush=True)
            time.sleep(0.5)


def create_group():
    try:
        store.xgroup_create(STREAM, GROUP, id="0", mkstream=True)
    except redis.ResponseError as error:
        if "BUSYGROUP" not in str(error):
            raise


if __name__ == "__main__":
    retry(create_group)
    while True:
        for entry, fields in retry(next_entries, socket.gethostname()):
            retry(bill, fields)
            retry(store.xack, STREAM, GROUP, entry)
            retry(store.hincrby, "stats:billed", socket.gethostname())
