"""Uses psycopg 3 for drivers_test.py. The argument is the server's host name."""

import sys
from contextlib import suppress
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from ipaddress import ip_address, ip_network
from uuid import UUID

import psycopg

# %b sends a parameter in the binary format.
INSERT = "INSERT INTO items VALUES (%b, %b, %b, %b, %b, %b)"
DUE = datetime(1999, 12, 31, 23, 59, 59, 250000, timezone.utc)
OTHER_VALUES: list[list[object]] = [
    [Decimal(text) for text in ("0", "0.00", "10000", "1E+9", "0.00000001", "NaN")],
    [0.1, -0.0, 1e14, 1e15, 2.0**52, 1e16, 1e-4, 1e-5],
    [float("inf"), float("-inf"), float("nan")],
    [date(2024, 2, 29), date(1, 1, 1), date(9999, 12, 31), datetime(2024, 2, 29, 12, 0, 10)],
    [time(1, 2, 3, 400), time(1, 2, tzinfo=timezone(timedelta(hours=5, minutes=30)))],
    [timedelta(0), timedelta(seconds=30), timedelta(days=1), timedelta(seconds=-1.5)],
    [b"\0\xff'", UUID(int=2**100 + 1), ip_address("10.0.0.1"), ip_network("2001:db8::/32")],
    [ip_address(text) for text in ("::", "::1", "::ffff:10.0.0.1", "1:0:0:2:0:0:3:0")],
    [[1, None, -3], ["a b", "", "null", 'x"y', "plain"], [DUE], [date(2024, 2, 29)], [b"\1"]],
]


def item(number: int) -> list[object]:
    note = None if number % 3 == 0 else "it's \"$1\", \\ é"
    price = Decimal("-12.0050").scaleb(5 - number)
    return [number, -5_000_000_000 * number, note, price, DUE, number % 2 == 0]


with psycopg.connect(host=sys.argv[1], dbname="shop", user="ann", autocommit=True) as connection:
    connection.execute("SELECT pg_advisory_lock(%b)", [-42])
    for number in range(1, 7):
        connection.execute(INSERT, item(number), prepare=True)
        connection.execute("SELECT * FROM items WHERE id <= %b", [number], binary=True)
    connection.cursor().executemany(INSERT, [item(number) for number in range(7, 11)])
    for values in OTHER_VALUES:
        connection.execute("SELECT " + ", ".join(["%b"] * len(values)), values)
    with suppress(psycopg.errors.UndefinedColumn):
        connection.execute("SELECT missing FROM items WHERE id = %b", [1])

    # The server skips the statement after the failing one.
    with suppress(psycopg.errors.UniqueViolation), connection.pipeline():
        connection.execute("UPDATE items SET note = %b WHERE id < %b", ["pipeline", 4])
        connection.execute(INSERT, item(2))
        connection.execute("DELETE FROM items WHERE id = %b", [3])

    with connection.transaction():
        connection.execute("UPDATE items SET amount = amount + %b WHERE is_open = %b", [-1, True])
        with suppress(psycopg.errors.UniqueViolation), connection.transaction():
            connection.execute(INSERT, item(1))
    connection.execute("SELECT pg_advisory_unlock(%b)", [-42])
