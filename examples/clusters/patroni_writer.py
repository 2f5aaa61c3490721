#!/usr/bin/python3
"""Writes to one PostgreSQL server. A commit shows that this server is the primary at that time."""

import contextlib
import json
import time

import psycopg2

from counter import NODE, SERVERS, forever

# Two clients of one primary would look like two primaries, so each server has one client.
NUMBER = int(NODE.rsplit("-", 1)[1])


def turn() -> None:
    connection = psycopg2.connect(host=SERVERS[NUMBER - 1], user="postgres", connect_timeout=2)
    connection.autocommit = True
    with contextlib.closing(connection), connection.cursor() as cursor:
        while True:
            with contextlib.suppress(psycopg2.errors.ReadOnlySqlTransaction):
                cursor.execute("CREATE TABLE IF NOT EXISTS log (at timestamptz)")
                cursor.execute("INSERT INTO log VALUES (now())")
                print(json.dumps({"holds": "primary", "for": 0.9}), flush=True)
            time.sleep(1)


if NUMBER <= len(SERVERS):
    forever(turn, (psycopg2.Error,))
