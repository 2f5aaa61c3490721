"""Correct features that have nothing to do with the race, and must not change the result."""

from races import Endpoint
from values import VALUES

TRIALS = 3
# The records of the additions, with their types of value.
RECORDS = {"endpoint": ("visits:1", "integer"), "lock": ("stock:1", "integer"),
           "invariant": ("trials:1", "list")}


def count_visit(db):
    db.with_kind(VALUES["integer"]).grow("visits:1")


def restock(db):
    db = db.with_kind(VALUES["integer"])
    db.acquire("stock")
    db.write("stock:1", db.grown(db.read("stock:1")))
    db.release("stock")


def start_trial(db):
    return db.with_kind(VALUES["list"]).grow("trials:1", limit=TRIALS)


def record_of_job(race):
    """The job changes another row of the race's table, if the race has one."""
    return (race.records[0] if race.records else "reports:1").partition(":")[0] + ":house"


ADDITIONS = {
    "plain": [],
    "endpoint": [Endpoint("POST", "/visits", count_visit)],
    "lock": [Endpoint("POST", "/stock", restock)],
    "job": [],
    "refresh": [Endpoint("GET", path, lambda db: None) for path in ("/home", "/about", "/prices")],
    "updated-at": [],
    "invariant": [Endpoint("POST", "/trials", start_trial)],
}
