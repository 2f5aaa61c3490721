"""Rebuilds an index once, with an exclusive SQLite transaction as the lock."""
import os
import sqlite3
import sys
import time

WRONG = sys.argv[1] == "wrong"
SETUP = ["CREATE TABLE IF NOT EXISTS builds (name TEXT PRIMARY KEY, started REAL)",
         "INSERT OR REPLACE INTO builds VALUES ('index', julianday('now'))"]


def say(event, lock, fields=""):
    os.write(1, f'{{"{event}": "{lock}"{fields}}}\n'.encode())


def rest(shortest, longest):
    time.sleep(shortest + (longest - shortest) * os.urandom(1)[0] / 255)


def begin():
    try:
        database.execute("PRAGMA synchronous = OFF")
        database.execute("BEGIN EXCLUSIVE")
        if WRONG:
            database.executescript(";".join(SETUP))
        else:
            for statement in SETUP:
                database.execute(statement)
    except sqlite3.OperationalError as error:
        if "locked" not in str(error):
            raise
        database.rollback()
        return False
    return True


database = sqlite3.connect("/dev/shm/shared/builds.db", timeout=0, isolation_level=None)
while not begin():
    rest(0.3, 0.8)
say("holds", "index")
time.sleep(1.2)
say("releases", "index")
database.commit()
database.close()
