"""worker.py DESIGN FLAW USE: uses one lock design in one way. The flaw `right` changes nothing."""

import sys
import time

import runtime
from lock import BaseLock

# The patience is shorter than each lease, so a waiter gives up before a dead holder's lease ends.
PATIENCE = {"waits": float("inf"), "gives-up": 1.5, "tries": 0}
REST = 0.5
PERIOD = 2  # It is shorter than each lease.


async def acquire(lock: BaseLock, patience: float) -> bool:
    end = time.monotonic() + patience
    while True:
        try:
            if await lock.attempt():
                return True
            if time.monotonic() < end:
                await lock.wait()
                continue
        except OSError:  # If the attempt took effect, it ends with its lease or its connection.
            if time.monotonic() < end:
                await runtime.sleep(REST)
                continue
        await runtime.ignoring_errors(lock.give_up())
        return False


async def turn(lock: BaseLock, patience: float, holder: str) -> None:
    lock.begin()
    if not await acquire(lock, patience):
        return
    runtime.report("holds", holder + lock.details)
    runtime.report("releases" if await lock.work() else "lost", holder)
    await runtime.ignoring_errors(lock.release())


async def client(lock: BaseLock, repetition: str, patience: float, name: str = "") -> None:
    while True:
        await turn(lock, patience, name and f', "holder": "{name}"')
        if repetition == "once":
            return
        await runtime.sleep(PERIOD - time.time() % PERIOD if repetition == "schedule" else REST)


def main(design: str, flaw: str, use: str) -> None:
    module = __import__(f"designs.{design.replace('-', '_')}", fromlist=["Lock"])
    if flaw != "right" and flaw not in module.FLAWS:
        sys.exit(f"error: {design} has no flaw {flaw}")
    if use in ("threads", "tasks"):
        clients = [client(module.Lock(flaw), "loop", PATIENCE["waits"], t) for t in ("t1", "t2")]
    else:
        repetition, patience = use.split("-", 1)
        clients = [client(module.Lock(flaw), repetition, PATIENCE[patience])]
    if hasattr(module, "serve"):
        clients.append(module.serve(flaw))
    (runtime.run_as_tasks if use == "tasks" else runtime.run_as_threads)(clients)


main(*sys.argv[1:])
