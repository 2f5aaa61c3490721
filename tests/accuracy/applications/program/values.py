"""The types of value. Each can only grow by one step, so every race works with every type.

A value is text, or None before its first step. `fresh` is the new part of a step, such as the time
or a token. Atomic guards need `size` and `grown` in Lua and SQL too.
"""

import os
import time

DAY = 86400
clock = time.time


def iso_time(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(seconds))


def stamp():
    return iso_time(time.time())


def token():
    return os.urandom(16).hex()


class Integer:
    column, layout, is_json = "BIGINT", "hash", True
    lua_size, lua_grown = "tonumber(value or 0)", "size(value) + 1"
    sql_size, sql_grown = "COALESCE(value, 0)", "COALESCE(value, 0) + 1"

    def fresh(self, db):
        return ""

    def size(self, value):
        return int(value or 0)

    def grown(self, value, fresh):
        return str(int(value or 0) + 1)


class EpochTime:
    """The end of a rental, which each step extends by a day."""

    column, layout, is_json = "BIGINT", "hash", True
    lua_size = f"math.floor(((value or fresh) - fresh) / {DAY} + 0.5)"
    lua_grown = f"(value or fresh) + {DAY}"
    sql_size = f"ROUND((COALESCE(value, %(fresh)s) - %(fresh)s) / {DAY}.0)"
    sql_grown = f"COALESCE(value, %(fresh)s) + {DAY}"

    def fresh(self, db):
        return int(clock())

    def size(self, value):
        return round((int(value) - clock()) / DAY) if value else 0

    def grown(self, value, fresh):
        return str(int(value or fresh) + DAY)


class IsoTime:
    """The end of a subscription, which each step extends by a year."""

    column, layout, is_json = "{timestamp}", "hash", False
    lua_size = "(value or fresh):sub(1, 4) - fresh:sub(1, 4)"
    lua_grown = "((value or fresh):sub(1, 4) + 1) .. (value or fresh):sub(5)"
    sql_size = "EXTRACT(YEAR FROM COALESCE(value, %(fresh)s)) - CAST(LEFT(%(fresh)s, 4) AS INTEGER)"
    sql_grown = "COALESCE(value, %(fresh)s) + INTERVAL '1' YEAR"

    def fresh(self, db):
        return iso_time(clock())

    def size(self, value):
        return int(value[:4]) - time.gmtime(clock()).tm_year if value else 0

    def grown(self, value, fresh):
        return f"{int((value or fresh)[:4]) + 1}{(value or fresh)[4:]}"


class Items:
    """Comma-separated items between brackets. An @ in an item stands for its position."""

    column = "TEXT"
    lua_size = "value and select(2, value:gsub(',', '')) + 1 or 0"
    sql_size = "COALESCE(LENGTH(value) - LENGTH(REPLACE(value, ',', '')) + 1, 0)"

    def __init__(self, brackets, fresh, layout="hash"):
        self.opening, self.closing = brackets[:1], brackets[1:]
        self.fresh, self.layout, self.is_json = fresh, layout, bool(brackets)
        cut = len(self.closing)
        self.lua_grown = (
            f"(value and value:sub(1, #value - {cut}) .. ',' or '{self.opening}')"
            f" .. fresh:gsub('@', size(value) + 1) .. '{self.closing}'")
        self.sql_grown = (
            f"CONCAT(CASE WHEN value IS NULL THEN '{self.opening}'"
            f" ELSE CONCAT(LEFT(value, LENGTH(value) - {cut}), ',') END,"
            f" REPLACE(%(fresh)s, '@', CONCAT({self.sql_size} + 1)), '{self.closing}')")

    def size(self, value):
        return value.count(",") + 1 if value else 0

    def grown(self, value, fresh):
        start = value.removesuffix(self.closing) + "," if value else self.opening
        return start + fresh.replace("@", str(self.size(value) + 1)) + self.closing


VALUES = {
    "integer": Integer(),
    "iso-time": IsoTime(),
    "epoch-time": EpochTime(),
    "json": Items("{}", lambda db: '"tag@":{}'),
    "list": Items("[]", lambda db: '"entry"', layout="list"),
    "set": Items("[]", lambda db: '"tag@"', layout="set"),
    "generated-number": Items("[]", lambda db: str(db.next_number())),
    "token": Items("[]", lambda db: f'"{token()}"'),
    "text": Items("", lambda db: "and one more thing"),
}
