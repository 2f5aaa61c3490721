"""A read-write lock on PostgreSQL, whose writers downgrade before they release."""
import os
import random
import sys
import time

import psycopg2

from tiny_redis import say

database = psycopg2.connect(host="postgres", user="postgres")
database.autocommit = True


def report(event, shared):
    if "lines" in sys.argv:
        say(event, shared=shared, holder=os.getpid())
    else:
        print(event, "reading" if shared else "writing", "job as main", flush=True)


def call(function, shared):
    suffix = "_shared" if shared or "wrong" in sys.argv else ""
    database.cursor().execute(f"SELECT pg_advisory_{function}{suffix}(1)")


while True:
    modes = random.choice([[True], [True], [False, True]])
    for mode in modes:
        call("lock", mode)
        report("holds", mode)
    for mode in modes:
        time.sleep(0.3)
        report("releases", mode)
        call("unlock", mode)
    time.sleep(0.1)
