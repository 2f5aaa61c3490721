"""What the Python programs here have in common: the work that each does under its lock."""
import http.client
import json
import sys
import time
from typing import Callable

work = float(sys.argv[1]) if len(sys.argv) > 1 else 2.0
# Lockstep expects a renewing holder to notice a loss within a lease, so long work checks often.
steps = 3 if work > 10 else 1


def ask(method: str, body: str = "") -> str:
    resource = http.client.HTTPConnection("resource")
    resource.request(method, "/counter", body)
    return resource.getresponse().read().decode()


def lost(why: object) -> None:
    """The library has told its user that something went wrong."""
    print('{"lost": "job"}', repr(why), flush=True)


def change(is_held: Callable[[], object] = lambda: True, token: int | None = None) -> None:
    """Slowly increments a shared counter. `is_held` is the library's check of the lock, which runs
    before the write. `token` is the library's fencing token."""
    fence = {} if token is None else {"token": token}
    print(json.dumps({"holds": "job", **fence}), flush=True)
    try:
        count = int(ask("GET"))
        for _ in range(steps):
            time.sleep(work / steps)
            if not is_held():
                raise RuntimeError("the lock is no longer held")
        ask("PUT", str(count + 1))
    except Exception as error:
        lost(error)  # before the caller releases the lock
        raise
    print('{"releases": "job"}', flush=True)


def repeat(once: Callable[[], object]) -> None:
    """For good, as services do, with a rest in which others get their turn."""
    while True:
        print('{"wants": "job"}', flush=True)
        try:
            once()
        except Exception as error:
            lost(error)
        time.sleep(0.3)
