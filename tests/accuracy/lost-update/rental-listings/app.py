"""Stores apartment listings. Run as a script, it adds map coordinates to new listings."""

import os
import time
from contextlib import closing
from urllib.parse import urlsplit

import pymysql
from flask import Flask, request

WRONG = os.environ.get("VARIANT") == "wrong"
URL = urlsplit(os.environ["DATABASE_URL"])
COLUMNS = ["address", "status", "coordinates"]
app = Flask(__name__)


def query(statement, *values):
    login = {"host": URL.hostname, "user": URL.username, "password": URL.password}
    options = {"connect_timeout": 3, "read_timeout": 5, "autocommit": True}
    with closing(pymysql.connect(database=URL.path[1:], **login, **options)) as db:
        sql = db.cursor(pymysql.cursors.DictCursor)
        sql.execute(statement, values)
        return sql.fetchone()


def save(listing, **changes):
    listing.update(changes)
    columns = COLUMNS if WRONG else list(changes)
    assignments = ", ".join(f"{column} = %s" for column in columns)
    values = [listing[column] for column in columns]
    query(f"UPDATE listings SET {assignments} WHERE id = %s", *values, listing["id"])


@app.post("/listings/<int:number>")
def create(number):
    query("INSERT INTO listings VALUES (%s, %s, 'draft', NULL)", number, request.form["address"])
    return {"id": number}, 201


@app.post("/listings/<int:number>/publish")
def publish(number):
    save(query("SELECT * FROM listings WHERE id = %s", number), status="published")
    query("UPDATE counters SET total = total + 1 WHERE name = 'publications'")
    return {"id": number}


def geocode():
    listing = query("SELECT * FROM listings WHERE coordinates IS NULL ORDER BY id LIMIT 1")
    if listing:
        time.sleep(0.15)  # Simulates looking up the address.
        save(listing, coordinates="52.52,13.40")


if __name__ == "__main__":
    while True:
        try:
            geocode()
        except pymysql.MySQLError as error:
            print(f"the lookup will be retried: {error}", flush=True)
        time.sleep(0.15)
