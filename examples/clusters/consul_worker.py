#!/usr/bin/python3
"""Acquires a key of Consul with a session. The key's ModifyIndex is the fencing token."""

import http.client
import json
import urllib.request
from typing import Any

from counter import OWN_SERVER, forever, increment


def call(method: str, path: str, **body: object) -> Any:
    url = f"http://{OWN_SERVER}:8500/v1/{path}"
    data = json.dumps(body).encode() if method == "PUT" else None
    with urllib.request.urlopen(urllib.request.Request(url, data, method=method), None, 3) as reply:
        return json.load(reply)


def turn() -> None:
    session = call("PUT", "session/create", TTL="10s", LockDelay="1s")["ID"]
    try:
        if call("PUT", f"kv/job?acquire={session}"):
            entry = call("GET", "kv/job?consistent")[0]
            if entry.get("Session") == session:
                increment(1, entry["ModifyIndex"])
            call("PUT", f"kv/job?release={session}")
    finally:
        call("PUT", f"session/destroy/{session}")


forever(turn, (OSError, http.client.HTTPException))
