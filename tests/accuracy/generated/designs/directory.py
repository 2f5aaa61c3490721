"""A lease from mkdir. Each hold creates the next numbered directory, whose mtime starts the lease.

No name is used twice, so only one client can succeed a holder that has finished or died.
"""

import os
import time

from lock import LEASE, BaseLock

SERVICE = "none"
RIGHT = "risk"
FLAWS = {
    "never-stale": "client-crash",  # Nobody succeeds a dead holder.
    "reuses-stale": "client-crash,pause",  # After a crash, two clients touch the same directory.
}

SHARED = "/dev/shm/shared"


class Lock(BaseLock):
    path = ""

    def is_stale(self, path: str) -> bool:
        # A time in the future comes from a wrong clock, and must not block the lock.
        return self.flaw != "never-stale" and abs(os.stat(path).st_mtime - time.time()) > LEASE

    async def attempt(self) -> bool:
        names = os.listdir(SHARED)
        last = max((int(name[4:]) for name in names if name.startswith("job.")), default=0)
        if last and f"done.{last}" not in names:
            self.path = f"{SHARED}/job.{last}"
            if not self.is_stale(self.path):
                return False
            if self.flaw == "reuses-stale":
                os.utime(self.path)
                return True
        self.path = f"{SHARED}/job.{last + 1}"
        try:
            os.mkdir(self.path)
        except FileExistsError:
            return False
        return True

    async def release(self) -> None:
        os.mkdir(self.path.replace("job.", "done."))
