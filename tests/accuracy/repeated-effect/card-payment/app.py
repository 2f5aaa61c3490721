"""A checkout service, and the payment gateway that it calls with an idempotency key."""

import hashlib
import json
import os
import sys
import time
import urllib.request
from contextlib import closing
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

WRONG = os.environ.get("VARIANT") == "wrong"


def idempotency_key(payment):
    # The key must not depend on a field that changes between attempts.
    fields = payment if WRONG else {"order": payment["order"], "cents": payment["cents"]}
    return hashlib.sha256(json.dumps(fields, sort_keys=True).encode()).hexdigest()


def pay(order):
    for attempt in range(1, 4):
        payment = {"order": order, "cents": 1999, "metadata": {"attempt": attempt}}
        request = urllib.request.Request(
            os.environ["GATEWAY"] + "/charges",
            json.dumps(payment).encode(),
            {"Content-Type": "application/json", "Idempotency-Key": idempotency_key(payment)},
        )
        try:
            with urllib.request.urlopen(request, timeout=3):
                return True
        except (OSError, HTTPException) as error:
            print(f"attempt {attempt} for order {order} failed: {error}", flush=True)
            time.sleep(0.2 * attempt)
    return False


def charge(key, payment):
    connection = psycopg2.connect(
        os.environ["DATABASE_URL"],
        connect_timeout=3,
        options="-c idle_in_transaction_session_timeout=5s",
    )
    with closing(connection) as db, db, db.cursor() as cursor:
        cursor.execute(
            "INSERT INTO charges VALUES (%s, %s, %s) ON CONFLICT (idempotency_key) DO NOTHING",
            [key, payment["order"], payment["cents"]],
        )


class Handler(BaseHTTPRequestHandler):
    def reply(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


class Checkout(Handler):
    def do_POST(self):
        self.reply(200 if pay(int(self.path.split("/")[2])) else 502)


class Gateway(Handler):
    def do_POST(self):
        payment = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            charge(self.headers["Idempotency-Key"], payment)
        except psycopg2.Error as error:
            print("charge failed:", error, flush=True)
            self.reply(500)
        else:
            self.reply(201)


if __name__ == "__main__":
    handler = Gateway if sys.argv[1] == "gateway" else Checkout
    ThreadingHTTPServer(("0.0.0.0", int(os.environ["PORT"])), handler).serve_forever()
