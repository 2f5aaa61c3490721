"""Stores an extension's secret. This is a reconstruction of the reported design."""

import contextlib
import os
import time

import psycopg2

OLD_KEY = "secrets:workspace-1:billing:api-key"
NEW_KEY = "secrets:billing:api-key"
LOCK_KEYS = {"previous": [OLD_KEY], "wrong": [NEW_KEY], "right": [NEW_KEY, OLD_KEY]}


def store_secret():
    with contextlib.closing(psycopg2.connect("")) as database, database, database.cursor() as sql:
        for key in LOCK_KEYS[os.environ["VARIANT"]]:
            sql.execute("SELECT pg_advisory_xact_lock(hashtext(%s))", [key])
        print('{"holds": "secret"}', flush=True)
        time.sleep(1)
        print('{"releases": "secret"}', flush=True)


while True:
    try:
        store_secret()
    except psycopg2.Error as error:
        print(error, flush=True)
    time.sleep(3)
