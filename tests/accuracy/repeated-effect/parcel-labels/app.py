"""A warehouse service that orders shipping labels, and the carrier that issues them."""

import http.client
import os
import time
import urllib.request
import uuid
from contextlib import closing

import psycopg2
from flask import Flask, request

WRONG = os.environ.get("VARIANT") == "wrong"
warehouse = Flask("warehouse")
carrier = Flask("carrier")


def order_label(parcel):
    key = str(uuid.uuid4()) if WRONG else f"parcel-{parcel}"
    order = urllib.request.Request(
        f"{os.environ['CARRIER_URL']}/labels/{parcel}",
        data=b"",
        headers={"Idempotency-Key": key},
    )
    with urllib.request.urlopen(order, timeout=5) as response:
        return response.read()


@warehouse.post("/parcels/<int:parcel>/ship")
def ship(parcel):
    for attempt in range(1, 4):
        try:
            return order_label(parcel), 201
        except (OSError, http.client.HTTPException) as error:
            warehouse.logger.warning("attempt %d for parcel %d: %s", attempt, parcel, error)
            time.sleep(0.1 * attempt)
    return "the carrier is unavailable\n", 502


@carrier.post("/labels/<int:parcel>")
def issue(parcel):
    with closing(psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=3)) as db:
        db.autocommit = True
        sql = db.cursor()
        sql.execute(
            "INSERT INTO labels (idempotency_key, parcel) VALUES (%s, %s)"
            " ON CONFLICT (idempotency_key) DO UPDATE SET parcel = labels.parcel RETURNING id",
            [request.headers["Idempotency-Key"], parcel],
        )
        return {"label": sql.fetchone()[0]}, 201
