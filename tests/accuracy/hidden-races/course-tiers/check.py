"""Fails if more than twelve students have a place."""
import sys

from mini import redis

students = range(1, int(redis("GET", "enrolled") or 0) + 1)
places = sum(redis("GET", f"student:{number}") in ("early", "regular") for number in students)
sys.exit(1 if places > 12 else 0)
