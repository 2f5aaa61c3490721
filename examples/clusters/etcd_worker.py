#!/usr/bin/python3
"""Uses etcd's lock service as Jepsen did: with a lease of 2 s, which a thread keeps alive.

With the argument --fenced, it reads its lock's key, and sends its revision as a fencing token.
"""

import base64
import http.client
import json
import random
import sys
import threading
import urllib.request
from typing import Any

from counter import OWN_SERVER, forever, increment

ERRORS = (OSError, http.client.HTTPException, KeyError, ValueError)


def call(method: str, timeout: float, **request: object) -> Any:
    url = f"http://{OWN_SERVER}:2379/v3/{method}"
    with urllib.request.urlopen(url, json.dumps(request).encode(), timeout) as reply:
        return json.loads(reply.readline())


def keep_alive(lease: str, finished: threading.Event) -> None:
    while not finished.wait(0.6):
        try:
            call("lease/keepalive", 1, ID=lease)
        except ERRORS:
            pass  # The next attempt may still be in time.


def turn() -> None:
    lease = call("lease/grant", 5, TTL=2)["ID"]
    finished = threading.Event()
    threading.Thread(target=keep_alive, args=(lease, finished)).start()
    try:
        key = call("lock/lock", 20, name=base64.b64encode(b"job").decode(), lease=lease)["key"]
        token = 0
        if "--fenced" in sys.argv:  # If the key is already gone, this raises KeyError.
            token = int(call("kv/range", 5, key=key)["kvs"][0]["create_revision"])
        increment(random.uniform(0.5, 2), token)
        call("lock/unlock", 5, key=key)
    finally:
        finished.set()


forever(turn, ERRORS)
