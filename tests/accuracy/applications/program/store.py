"""What the stores have in common.

A name such as `likes:1` is a key in Redis, and a table and a row in SQL. It names either a record,
which has a value and a note, or a log of values. Each method of a store is atomic.
"""

import json


class Conflict(Exception):
    """The transaction had no effect, because another one used its data."""


class Store:
    """One request's view of the data."""

    def __init__(self, connection, kind, has_updated_at=False):
        self.connection, self.kind, self.has_updated_at = connection, kind, has_updated_at
        self.sequence, self.session = "numbers", None

    def with_kind(self, kind):
        return type(self)(self.connection, kind)

    def size(self, value):
        return self.kind.size(value)

    def grown(self, value):
        return self.kind.grown(value, self.kind.fresh(self))

    def shown(self, value):
        return json.loads(value) if value and self.kind.is_json else value
