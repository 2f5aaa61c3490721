"""The races. Each has only the flaw of its name, so that an easier one cannot give it away.

A handler returns False to refuse the request, or a dict to show data. A response shows no value
unless the race is in a reader, so most races are visible only in the data.
"""

SEATS = 2
CREDITS = 2


class Endpoint:
    """`at_once` does the same as `steps` in one atomic operation."""

    def __init__(self, method, path, steps, at_once=None):
        self.method, self.path, self.steps, self.at_once = method, path, steps, at_once or steps


class Race:
    """`visit` has the requests of one user. A reader comes first, while the data is still empty."""

    def __init__(self, visit, records=(), logs=()):
        self.visit, self.records, self.logs = visit, records, logs


def like(db):
    db.write("likes:1", db.grown(db.read("likes:1")))


def sign_up(db):
    if db.count("accounts:ann"):
        return False
    db.append("accounts:ann", db.grown(None))


def outbid(own, rival):
    """Each request writes only its own bid, so it is harmless to send one twice."""
    def steps(db):
        db.write(own, db.grown(db.read(rival)))

    path = f"/bids/{own.partition(':')[2]}"
    return Endpoint("POST", path, steps, lambda db: db.grow_from(own, rival))


def order_together(db):
    db.grow("orders:1", "payments:1")


def order_in_steps(db):
    db.grow("orders:1")
    db.grow("payments:1")


def report_together(db):
    orders, payments = db.read_together("orders:1", "payments:1")
    return {"orders": db.shown(orders), "payments": db.shown(payments)}


def report_in_steps(db):
    return {"orders": db.shown(db.read("orders:1")), "payments": db.shown(db.read("payments:1"))}


def invoice(db):
    db.append("invoices:shop", db.grown(db.last("invoices:shop")))


def redeem(db):
    if db.read("vouchers:1"):
        return False
    db.write("vouchers:1", db.grown(None))
    db.grow("balances:1")


def book(db):
    if db.size(db.read("seats:1")) >= SEATS:
        return False
    db.grow("seats:1")


def spend(db):
    spent = db.read(db.session)
    if db.size(spent) >= CREDITS:
        return False
    db.write(db.session, db.grown(spent))


def rename(db):
    """Saves the whole record, as an ORM does."""
    db.write("articles:1", db.read("articles:1"), note="A new title")


BOOK = Endpoint("POST", "/seats", book, lambda db: db.grow("seats:1", limit=SEATS))
RACES = {
    "lost-update": Race(
        [Endpoint("POST", "/likes", like, lambda db: db.grow("likes:1"))], ["likes:1"]),
    "check-then-insert": Race(
        [Endpoint("POST", "/accounts", sign_up, lambda db: db.append_next("accounts:ann", 1))],
        logs=["accounts:ann"]),
    "write-skew": Race(
        [outbid("bids:ann", "bids:bob"), outbid("bids:bob", "bids:ann")], ["bids:ann", "bids:bob"]),
    "read-skew": Race(
        [Endpoint("GET", "/report", report_in_steps, report_together),
         Endpoint("POST", "/orders", order_together)], ["orders:1", "payments:1"]),
    "duplicate-number": Race(
        [Endpoint("POST", "/invoices", invoice, lambda db: db.append_next("invoices:shop"))],
        logs=["invoices:shop"]),
    "double-spend": Race(
        [Endpoint("POST", "/redeem", redeem,
                  lambda db: db.grow("vouchers:1", "balances:1", limit=1))],
        ["vouchers:1", "balances:1"]),
    "half-done-write": Race(
        [Endpoint("GET", "/report", report_together),
         Endpoint("POST", "/orders", order_in_steps, order_together)], ["orders:1", "payments:1"]),
    # Two requests race only for the last seat, so the visit takes all of them.
    "over-limit": Race([BOOK] * SEATS, ["seats:1"]),
    "session-spend": Race(
        [Endpoint("POST", "/spend", spend, lambda db: db.grow(db.session, limit=CREDITS))]),
    "stale-save": Race(
        [Endpoint("POST", "/articles/1/votes", lambda db: db.grow("articles:1")),
         Endpoint("PUT", "/articles/1", rename,
                  lambda db: db.annotate("articles:1", "A new title"))], ["articles:1"]),
}
