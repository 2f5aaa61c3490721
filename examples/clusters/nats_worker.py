#!/usr/bin/python3
"""Locks by publishing the only message of a replicated JetStream stream, which lives for 20 s."""

import json
import socket
from typing import Any

from counter import NODE, OWN_SERVER, forever, increment

STREAM = {
    "name": "LOCKS",
    "subjects": ["lock"],
    "num_replicas": 3,
    "max_msgs": 1,
    "discard": "new",
    "max_age": 20 * 10**9,
    "duplicate_window": 10**9,
}


def request(subject: str, body: object) -> Any:
    payload = json.dumps(body)
    commands = [
        'CONNECT {"verbose": false}',
        f"SUB reply.{NODE} 1",
        f"PUB {subject} reply.{NODE} {len(payload)}",
        payload,
    ]
    with socket.create_connection((OWN_SERVER, 4222), 2) as connection:
        connection.sendall("".join(line + "\r\n" for line in commands).encode())
        for line in connection.makefile():
            if line.startswith("{"):
                return json.loads(line)
    raise ConnectionError("the server closed the connection")


def turn() -> None:
    request("$JS.API.STREAM.CREATE.LOCKS", STREAM)  # This changes nothing if the stream exists.
    stored = request("lock", NODE)
    if "error" not in stored:
        increment(6, stored["seq"])
        request("$JS.API.STREAM.MSG.DELETE.LOCKS", {"seq": stored["seq"], "no_erase": True})


forever(turn, (OSError,))
