"""What worker.py needs from a design."""

import runtime

LEASE = 4
LEASE_MS = LEASE * 1000
WORK = 1
POLL = 0.25


class BaseLock:
    """One thread's or task's lock. Each coroutine but `work` may raise OSError."""

    details = ""  # further fields of the `holds` line

    def __init__(self, flaw: str) -> None:
        self.flaw = flaw
        self.owner = ""

    def begin(self) -> None:
        """Starts a turn: some attempts, and at most one hold."""
        self.owner = runtime.unique()

    async def attempt(self) -> bool:
        raise NotImplementedError

    async def wait(self) -> None:
        """Runs between two attempts."""
        await runtime.sleep(POLL)

    async def give_up(self) -> None:
        """Ends a turn without a hold."""

    async def work(self) -> bool:
        """Returns false if it stopped because the lock was lost."""
        await runtime.sleep(WORK)
        return True

    async def release(self) -> None:
        raise NotImplementedError
