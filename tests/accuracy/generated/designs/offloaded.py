"""flock in a helper thread, for which the client waits only briefly."""

import _thread
import fcntl
import os

import runtime
from lock import BaseLock

SERVICE = "none"
RIGHT = "pass"
FLAWS = {
    "abandons": "timer-race",  # A helper that is too late keeps the lock for nobody.
}
# The lock ends with a process that exits after its one attempt.
LEFT_OUT = {"abandons": ["once-tries", "once-gives-up"]}

PATH = "/dev/shm/shared/job.lock"
TIMEOUT = 0.5


class Lock(BaseLock):
    file = -1

    def take(self, file: int, reply: "runtime._socket.socket") -> None:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            os.close(file)
            return reply.close()
        try:
            reply.send(b"1")
        except OSError:
            if self.flaw != "abandons":
                os.close(file)
        reply.close()

    async def attempt(self) -> bool:
        self.file = os.open(PATH, os.O_CREAT | os.O_RDWR)
        own, other = runtime._socket.socketpair()
        _thread.start_new_thread(self.take, (self.file, other))
        try:
            await runtime.ready(own, TIMEOUT)
        except TimeoutError:
            pass
        own.shutdown(runtime._socket.SHUT_RD)  # From now on, the helper's `send` fails.
        is_taken = own.recv(1) == b"1"
        own.close()
        return is_taken

    async def release(self) -> None:
        os.close(self.file)
