"""Runs one design's code either in threads or in asyncio's tasks.

Designs are coroutines. Without an event loop they never suspend, because each wait here blocks.
A test starts a program hundreds of times, so the modules use `_socket` and import little.
"""

import _socket
import _thread
import os
import select
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Coroutine

    Job = Coroutine[object, None, object]

asyncio = None
tasks = set()  # An event loop keeps only weak references.


def report(event: str, fields: str) -> None:
    os.write(1, f'{{"{event}": "job"{fields}}}\n'.encode())


def unique() -> str:
    return os.urandom(8).hex()


def jitter(longest: float) -> float:
    return longest * os.urandom(1)[0] / 255


async def ignoring_errors(job: "Job") -> None:
    try:
        await job
    except OSError:
        pass


async def sleep(seconds: float) -> None:
    if asyncio:
        await asyncio.sleep(seconds)
    else:
        time.sleep(seconds)


async def ready(socket: _socket.socket, timeout: float, writing: bool = False) -> None:
    """Waits until the socket can be read or written, or raises TimeoutError."""
    waited_for = ([], [socket], []) if writing else ([socket], [], [])
    if asyncio:
        loop, event = asyncio.get_running_loop(), asyncio.Event()
        (loop.add_writer if writing else loop.add_reader)(socket.fileno(), event.set)
        timer = loop.call_later(timeout, event.set)
        await event.wait()
        timer.cancel()
        (loop.remove_writer if writing else loop.remove_reader)(socket.fileno())
        timeout = 0
    if not any(select.select(*waited_for, timeout)):
        raise TimeoutError


def finish(job: "Job") -> None:
    try:
        job.send(None)
    except StopIteration:
        pass


def spawn(job: "Job") -> None:
    """Starts a job that ends with the process at the latest."""
    if asyncio:
        task = asyncio.create_task(job)
        tasks.add(task)
        task.add_done_callback(tasks.discard)
    else:
        _thread.start_new_thread(finish, (job,))


def run_as_threads(jobs: "list[Job]") -> None:
    for job in jobs[1:]:
        spawn(job)
    finish(jobs[0])


def run_as_tasks(jobs: "list[Job]") -> None:
    global asyncio
    asyncio = __import__("asyncio")

    async def run_all() -> None:
        await asyncio.gather(*jobs)

    asyncio.run(run_all())
