"""Books the only cabin on both legs of a round trip. A primary key prevents double bookings.

Wrong: each leg is committed by itself. Two trips in opposite directions can each get one leg, so
both customers are refused, and the cabin stays booked.
"""
import os
from contextlib import closing

import psycopg2
from mini import serve

RIGHT = os.environ.get("VARIANT") == "right"
LEGS = {"oslo": ("oslo-kiel", "kiel-oslo"), "kiel": ("kiel-oslo", "oslo-kiel")}


def connect():
    return closing(psycopg2.connect(host=os.environ.get("DB_HOST", "db"), user="postgres"))


def book(query):
    port, customer = query.split("-")
    with connect() as db:
        db.autocommit = not RIGHT
        cursor = db.cursor()
        try:
            for leg in sorted(LEGS[port]) if RIGHT else LEGS[port]:
                cursor.execute("INSERT INTO cabins (leg, customer) VALUES (%s, %s)",
                               (leg, int(customer)))
        except psycopg2.IntegrityError:
            return 409
        db.commit()


serve({"/book": book})
