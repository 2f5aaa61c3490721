"""What the Python programs here have in common: the work that each does under its lock."""
import http.client
import sys
import time
from typing import Callable

work = float(sys.argv[1]) if len(sys.argv) > 1 else 2.0


def ask(method: str, body: str = "") -> str:
    resource = http.client.HTTPConnection("resource")
    resource.request(method, "/counter", body)
    return resource.getresponse().read().decode()


def lost(why: object) -> None:
    """The library has told its user that something went wrong."""
    print('{"lost": "job"}', repr(why), flush=True)


def change(check: Callable[[], object] = lambda: None) -> None:
    """Adds one to a number that everybody changes, and takes its time for it. The check raises
    where the library knows by then that the lock is lost."""
    print('{"holds": "job"}', flush=True)
    count = int(ask("GET"))
    time.sleep(work)
    try:
        check()
    except Exception as error:
        lost(error)
        raise
    ask("PUT", str(count + 1))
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
