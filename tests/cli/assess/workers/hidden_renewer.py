"""Keeps a 2 s lease in a shared file, and renews it every 0.55 s of its 2.2 s of work."""
import os
import time

from tiny_redis import say

LINK = "/dev/shm/shared/until"


def acquire():
    try:
        if os.path.islink(LINK) and float(os.readlink(LINK)) < time.time():
            os.unlink(LINK)
        os.symlink(str(time.time() + 2), LINK)
        return os.readlink(LINK)
    except OSError:
        return None


def work(until):
    """The work goes on during a pause, as that of another server does."""
    end = time.time() + 2.2
    while time.time() < end:
        time.sleep(0.55)
        if time.time() > float(until):
            return False
        until = str(time.time() + 2)
        os.symlink(until, LINK + until)
        os.replace(LINK + until, LINK)
    return True


while True:
    if lease := acquire():
        say("holds")
        is_held = work(lease)
        say("releases")
        if is_held:
            os.unlink(LINK)
        time.sleep(0.2)
    time.sleep(0.05)
