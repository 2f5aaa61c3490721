"""Sweeps a workflow. This is a reconstruction of the reported design."""

import collections
import json
import os
import time

import psycopg2

REENTRANT = os.environ.get("VARIANT") == "right"
SCHEMA = """
    SELECT pg_advisory_xact_lock(1);
    CREATE TABLE IF NOT EXISTS locks (lock_id text PRIMARY KEY, lease_expiration timestamptz);
    CREATE TABLE IF NOT EXISTS decisions (workflow text, made timestamptz DEFAULT now())"""
ACQUIRE = """
    INSERT INTO locks VALUES (%s, now() + interval '60 seconds')
    ON CONFLICT (lock_id) DO UPDATE SET lease_expiration = excluded.lease_expiration
    WHERE locks.lease_expiration <= now()"""


def say(event, name):
    print(json.dumps({event: name, "holder": "sweeper"}), flush=True)


class Locks:
    def __init__(self, cursor):
        self.cursor = cursor
        self.depth = collections.Counter()

    def try_acquire(self, name):
        if REENTRANT and self.depth[name]:
            return True
        self.cursor.execute(ACQUIRE, [name])
        return self.cursor.rowcount == 1

    def acquire(self, name):
        say("wants", name)
        deadline = time.monotonic() + 0.5
        while time.monotonic() < deadline:
            if self.try_acquire(name):
                self.depth[name] += 1
                say("holds", name)
                return True
            time.sleep(0.1)
        say("failed", name)
        return False

    def release(self, name):
        say("releases", name)
        self.depth[name] -= 1
        if not self.depth[name]:
            self.cursor.execute("DELETE FROM locks WHERE lock_id = %s", [name])


def decide(locks, workflow):
    if not locks.acquire(workflow):
        return False
    try:
        locks.cursor.execute("INSERT INTO decisions (workflow) VALUES (%s)", [workflow])
        time.sleep(0.3)
        return True
    finally:
        locks.release(workflow)


def sweep(locks, workflow):
    if not locks.acquire(workflow):
        return
    try:
        if not decide(locks, workflow):
            print(f"{workflow} stays in the queue", flush=True)
    finally:
        locks.release(workflow)


while True:
    try:
        connection = psycopg2.connect("")
        connection.autocommit = True
        locks = Locks(connection.cursor())
        locks.cursor.execute(SCHEMA)
        while True:
            sweep(locks, "workflow-1")
            time.sleep(3)
    except psycopg2.Error as error:
        print(error, flush=True)
    time.sleep(2)
