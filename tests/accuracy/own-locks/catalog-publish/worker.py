"""Publishes the catalog once. Each acquisition adds the next numbered file to a directory."""
import os
import random
import sys
import time

VARIANT = sys.argv[1]
DIRECTORY = "/dev/shm/shared/catalog"
LEASE = 7


def claim(number):
    draft = f"{DIRECTORY}/draft-{os.urandom(6).hex()}"
    with open(draft, "w") as file:
        file.write(os.uname().nodename)
    try:
        if VARIANT == "wrong":
            os.rename(draft, f"{DIRECTORY}/{number}")
        else:
            os.link(draft, f"{DIRECTORY}/{number}")
        return True
    except FileExistsError:
        return False
    finally:
        if os.path.exists(draft):
            os.unlink(draft)


def acquire():
    watched = since = None
    while True:
        names = os.listdir(DIRECTORY)
        newest = max((int(name) for name in names if name.isdigit()), default=0)
        if newest != watched:
            watched, since = newest, time.monotonic()
        free = newest == 0 or f"{newest}.done" in names or time.monotonic() - since > LEASE
        if free and claim(newest + 1):
            return newest + 1
        time.sleep(random.uniform(0.3, 0.7))


os.makedirs(DIRECTORY, exist_ok=True)
time.sleep(random.uniform(1, 3))  # Renders the pages, which needs no lock.
generation = acquire()
print('{"holds": "catalog"}', flush=True)
time.sleep(1.5)
print('{"releases": "catalog"}', flush=True)
open(f"{DIRECTORY}/{generation}.done", "w").close()
