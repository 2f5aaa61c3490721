"""Reads turnstile events from a Redis stream, and counts each member's visits for billing."""

import os
import socket
import time
from urllib.parse import urlparse

import pymysql
import redis

WRONG = os.environ.get("VARIANT") == "wrong"
URL = urlparse(os.environ["DATABASE_URL"])
NAME = socket.gethostname()
stream = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=3, decode_responses=True)


def connect():
    return pymysql.connect(
        host=URL.hostname,
        user=URL.username,
        password=URL.password,
        database=URL.path[1:],
        connect_timeout=3,
        read_timeout=4,
        init_command="SET innodb_lock_wait_timeout = 3, idle_transaction_timeout = 5",
    )


def count_visit(event, member):
    with connect() as db:
        sql = db.cursor()
        if not WRONG and not sql.execute("INSERT IGNORE INTO handled_events VALUES (%s)", [event]):
            return
        sql.execute("UPDATE members SET visits = visits + 1 WHERE id = %s", [member])
        sql.execute("REPLACE INTO consumer_status VALUES (%s, NOW())", [NAME])
        db.commit()


def read(position):
    reply = stream.xreadgroup("billing", NAME, {"turnstile": position}, count=1, block=1000)
    return reply[0][1] if reply else []


print("waiting for events", flush=True)
while True:
    try:
        # Events that were delivered but not acknowledged come first.
        for event, fields in read("0") or read(">"):
            count_visit(event, int(fields["badge"]) % 5)
            stream.xack("turnstile", "billing", event)
            stream.hincrby("stats:handled", NAME)
    except (pymysql.Error, redis.RedisError) as error:
        print(f"the consumer will retry: {error}", flush=True)
        time.sleep(0.5)
        if "NOGROUP" in str(error):
            stream.xgroup_create("turnstile", "billing", id="0", mkstream=True)
