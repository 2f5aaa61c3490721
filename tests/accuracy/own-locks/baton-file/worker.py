"""Passes one file between clients by renaming it. A name that stays for 5 s is stale."""
import errno
import os
import sys
import time

WRONG = sys.argv[1] == "wrong"
HOME = "/dev/shm/shared/baton"
LEASE = 5


def say(event, lock, fields=""):
    os.write(1, f'{{"{event}": "{lock}"{fields}}}\n'.encode())


def rest(shortest, longest):
    time.sleep(shortest + (longest - shortest) * os.urandom(1)[0] / 255)


def install():
    """Creates the directory and its only file in one step."""
    draft = f"{HOME}.{os.urandom(8).hex()}"
    os.mkdir(draft)
    open(f"{draft}/free", "x").close()
    try:
        os.rename(draft, HOME)
    except OSError as error:
        if error.errno not in (errno.ENOTEMPTY, errno.EEXIST):
            raise
        os.unlink(f"{draft}/free")
        os.rmdir(draft)


def acquire():
    mine = f"{HOME}/held-{os.urandom(8).hex()}"
    first_seen = {}
    while True:
        for name in os.listdir(HOME):
            now = time.monotonic()
            if name == "free" or now - first_seen.setdefault(name, now) > LEASE:
                try:
                    os.rename(f"{HOME}/{name}", mine)
                    return mine
                except FileNotFoundError:
                    pass
        rest(0.3, 0.7)


def release(mine):
    try:
        if WRONG:
            os.unlink(mine)
            open(f"{HOME}/free", "w").close()
        else:
            os.rename(mine, f"{HOME}/free")
    except FileNotFoundError:
        pass


if not os.path.isdir(HOME):
    install()
while True:
    baton = acquire()
    say("holds", "tape")
    time.sleep(1)
    say("releases", "tape")
    release(baton)
    rest(1.2, 3.5)
