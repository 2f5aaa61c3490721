#!/usr/bin/python3
"""Uses kazoo's lock. The ID of the transaction that created its node is the fencing token."""

import logging

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

from counter import SERVERS, forever, increment

logging.disable(logging.WARNING)  # kazoo logs each failed connection
client = KazooClient(
    ",".join(SERVERS),
    timeout=4,
    connection_retry={"max_tries": -1, "max_delay": 1},
    command_retry={"max_tries": -1, "max_delay": 1},
)
client.start(timeout=60)


def turn() -> None:
    lock = client.Lock("/job")
    lock.acquire()
    try:
        node = client.retry(client.exists, f"/job/{lock.node}")
        if node is not None:
            increment(1, node.czxid)
    finally:
        # A node that is left behind blocks everyone for as long as the session lives.
        client.retry(lock.release)


forever(turn, (KazooException,))
