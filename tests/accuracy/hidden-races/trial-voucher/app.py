"""Redeems a single-use voucher, which makes a trial license last for a year.

Wrong: the license is extended before the voucher is taken. The loser gets 409, but keeps the year.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
DAY = 86400


def redeem(customer):
    if not redis("EXISTS", "voucher"):
        return 409
    if not RIGHT:
        redis("EXPIRE", f"license:{customer}", 365 * DAY)
    if not redis("DEL", "voucher"):
        return 409
    if RIGHT:
        redis("EXPIRE", f"license:{customer}", 365 * DAY)


if redis("SETNX", "prepared", 1):
    redis("SET", "voucher", "one year")
    for name in ("ann", "bob"):
        redis("SET", f"license:{name}", "active", "EX", 7 * DAY)
serve({"/redeem": redeem})
