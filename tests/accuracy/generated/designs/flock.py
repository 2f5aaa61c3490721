"""flock on a shared file. It has no lease and ends with its process, so no fault can break it."""

import fcntl
import os

from lock import BaseLock

SERVICE = "none"
RIGHT = "pass"
FLAWS = {
    "unlinks": "pause",  # One client locks the removed file, and another a new one.
}

PATH = "/dev/shm/shared/job.lock"


class Lock(BaseLock):
    file = -1

    async def attempt(self) -> bool:
        self.file = os.open(PATH, os.O_CREAT | os.O_RDWR)
        try:
            fcntl.flock(self.file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            os.close(self.file)
            return False
        return True

    async def release(self) -> None:
        try:
            if self.flaw == "unlinks":
                os.unlink(PATH)
        finally:
            os.close(self.file)
