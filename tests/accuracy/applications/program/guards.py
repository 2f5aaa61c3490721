"""The ways in which an endpoint is protected against other requests."""

from store import Conflict

LOCK = "orders"


def unguarded(db, endpoint):
    return endpoint.steps(db)


def transaction(db, endpoint):
    """The writes take effect together, but nothing protects what was read."""
    return db.transaction(endpoint.steps)


class LocksAfterFirstStep:
    def __init__(self, db):
        self.db, self.steps = db, 0

    def __getattr__(self, name):
        def step(*arguments, **options):
            self.steps += 1
            if self.steps == 2:
                self.db.acquire(LOCK)
            return getattr(self.db, name)(*arguments, **options)

        sends_nothing = name in ("size", "grown", "shown", "session")
        return getattr(self.db, name) if sends_nothing else step


def late_lock(db, endpoint):
    late = LocksAfterFirstStep(db)
    result = endpoint.steps(late)
    if late.steps > 1:
        db.release(LOCK)
    return result


def atomic(db, endpoint):
    return endpoint.at_once(db)


def optimistic(db, endpoint):
    """Uses WATCH in Redis, and SERIALIZABLE in SQL. It never gives up, so no request can fail."""
    while True:
        try:
            return db.transaction(endpoint.steps, is_checked=True)
        except Conflict:
            pass


def lock(db, endpoint):
    db.acquire(LOCK)
    result = endpoint.steps(db)
    db.release(LOCK)
    return result


WRONG = {"unguarded": unguarded, "transaction": transaction, "late-lock": late_lock}
RIGHT = {"atomic": atomic, "optimistic": optimistic, "lock": lock}
