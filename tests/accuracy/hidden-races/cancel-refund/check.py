"""Fails if a canceled order's refund differs from its payment."""
import sys

from mini import redis

for key in ("order:1", "order:2"):
    if redis("HGET", key, "refund") not in (None, redis("HGET", key, "paid")):
        sys.exit(1)
