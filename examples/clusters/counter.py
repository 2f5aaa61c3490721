"""The work of these example workers: add one to a counter in the protected resource."""

import json
import os
import time
import urllib.error
import urllib.request
from typing import Callable

SERVERS = os.environ["LOCKSTEP_SERVERS"].split(",")
NODE = os.environ["LOCKSTEP_NODE"]
# The clients are spread over the servers, so some of them talk to a follower.
OWN_SERVER = SERVERS[int(NODE.rsplit("-", 1)[1]) % len(SERVERS)]


def report(event: str, **fields: object) -> None:
    print(json.dumps({event: "job", **fields}), flush=True)


def increment(seconds: float, token: int = 0) -> None:
    """Reads the counter, works for `seconds`, and writes it. The caller holds the lock."""
    url = os.environ["LOCKSTEP_RESOURCE"] + "/counter"
    headers = {"Fencing-Token": str(token)} if token else {}
    report("holds", **({"token": token} if token else {}))
    try:
        with urllib.request.urlopen(urllib.request.Request(url, headers=headers)) as reply:
            count = int(reply.read())
        time.sleep(seconds)
        body = str(count + 1).encode()
        urllib.request.urlopen(urllib.request.Request(url, body, headers, method="PUT")).close()
    except urllib.error.HTTPError:
        pass  # The resource has seen a newer token, so this client has lost the lock.
    finally:
        report("releases")


def forever(turn: Callable[[], None], errors: tuple[type[Exception], ...]) -> None:
    """Repeats `turn`. While the cluster fails over, it may raise one of `errors`."""
    while True:
        try:
            turn()
        except errors as error:
            print("retrying after", repr(error), flush=True)
        time.sleep(0.3)
