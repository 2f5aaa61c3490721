"""Stores private files. A visitor gets 404 for a private file, as for a missing one.

Wrong: the file exists before it is marked as private, so a visitor can download it in between.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"


def upload_private(file):
    if RIGHT:
        redis("SET", f"private:{file}", 1)
    redis("SET", f"file:{file}", "salaries")
    if not RIGHT:
        redis("SET", f"private:{file}", 1)


def download(file):
    if redis("GET", f"file:{file}") is None or redis("EXISTS", f"private:{file}"):
        return 404


redis("SETNX", "file:1", "brochure")
serve({"/upload-private": upload_private, "/download": download})
