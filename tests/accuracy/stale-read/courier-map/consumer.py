"""Stores couriers' GPS reports, and keeps the latest position of each trip for a live map."""

import os
import socket
import time
from contextlib import closing

import psycopg2
import redis

WRONG = os.environ.get("VARIANT") == "wrong"
REPORTS_PER_TRIP = 3
UPSERT = """INSERT INTO positions VALUES (%(trip)s, %(report)s, %(meters)s)
ON CONFLICT (trip) DO UPDATE SET report = excluded.report, meters = excluded.meters"""
IF_NEWER = " WHERE positions.report < excluded.report"
queue = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=3)


def connect():
    return psycopg2.connect(
        os.environ["DATABASE_URL"],
        connect_timeout=3,
        tcp_user_timeout=3000,
        options="-c idle_in_transaction_session_timeout=5s",
    )


def store(report):
    fields = {"trip": report // REPORTS_PER_TRIP, "report": report, "meters": 40 * report}
    time.sleep(0.01)  # Simulates matching the position to a road.
    with closing(connect()) as db:
        sql = db.cursor()
        sql.execute("INSERT INTO tracks VALUES (%(trip)s, %(report)s, %(meters)s)", fields)
        sql.execute(UPSERT if WRONG else UPSERT + IF_NEWER, fields)
        db.commit()


print("waiting for reports", flush=True)
while True:
    try:
        entry = queue.blpop("reports", timeout=1)
        if entry:
            store(int(entry[1]))
            queue.hincrby("stats:stored", socket.gethostname())
    except (psycopg2.Error, redis.RedisError) as error:
        # A lost report is acceptable, because couriers report often.
        print(f"a report may be lost: {error}", flush=True)
        time.sleep(0.5)
