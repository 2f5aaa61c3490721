"""Adds batches of sensor readings to the running totals of each sensor."""

import os
import random
import time
from contextlib import closing

import psycopg2
from flask import Flask

WRONG = os.environ["VARIANT"] == "wrong"
OPTIONS = "-c idle_in_transaction_session_timeout=5s"
app = Flask(__name__)


def readings_of(batch):
    """Returns sample readings in the order in which the gateway received them."""
    source = random.Random(batch)
    return [(sensor, source.randrange(100)) for sensor in source.sample(range(1, 7), 4)]


def calibrate(value):
    time.sleep(0.01)  # Simulates the calculation.
    return value + 2


@app.post("/batches/<int:batch>")
def ingest(batch):
    readings = readings_of(batch)
    if not WRONG:
        readings.sort()
    db = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=3, options=OPTIONS)
    with closing(db), db, db.cursor() as sql:
        sql.execute("INSERT INTO batches VALUES (%s) ON CONFLICT DO NOTHING", [batch])
        if sql.rowcount == 0:
            return "already stored\n"
        for sensor, value in readings:
            sql.execute(
                "UPDATE sensors SET samples = samples + 1, total = total + %s WHERE id = %s",
                [calibrate(value), sensor],
            )
    return "stored\n", 201
