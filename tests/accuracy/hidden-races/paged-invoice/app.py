"""Lists all charges on an invoice. The newest charge is first, and a page has 25 of them.

Wrong: a charge that arrives between two pages shifts the offsets, so another is listed twice.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
PAGE = 25
READ = "return table.concat(redis.call('LRANGE', KEYS[1], ARGV[1], ARGV[2]), ' ')"


def read_charges(first, last):
    return redis("EVAL", READ, 1, "charges", first, last).split()


def all_charges():
    if RIGHT:
        return read_charges(0, -1)
    charges = []
    while True:
        page = read_charges(len(charges), len(charges) + PAGE - 1)
        charges += page
        if len(page) < PAGE:
            return charges


def add_charge(number):
    redis("LPUSH", "charges", f"call-{number}")


def write_invoice(number):
    redis("SET", f"invoice:{number}", "Charges: " + " ".join(all_charges()))


serve({"/charges": add_charge, "/invoices": write_invoice})
