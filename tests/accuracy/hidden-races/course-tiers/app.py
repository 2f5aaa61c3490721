"""Enrolls students. The first three pay the early price, and those beyond twelve must wait.

Wrong: it checks the capacity before it draws a number, so two students can get the last place.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
EARLY_PLACES = 3
CAPACITY = 12


def enroll(_):
    is_full = int(redis("GET", "enrolled") or 0) >= CAPACITY
    number = redis("INCR", "enrolled")
    if RIGHT:
        is_full = number > CAPACITY
    status = "waiting" if is_full else "early" if number <= EARLY_PLACES else "regular"
    redis("SET", f"student:{number}", status)


serve({"/enroll": enroll})
