#!/usr/bin/python3
"""A queue lock on ZooKeeper. Without "recheck", a waiter enters when its predecessor is gone."""

import json
import sys
import threading
import time

from kazoo.client import KazooClient

client = KazooClient("zookeeper", timeout=4)
client.start()


def report(event: str) -> None:
    print(json.dumps({event: "job"}), flush=True)


def wait_for_predecessor(own: str) -> bool:
    """Returns whether there was one."""
    ahead = [name for name in client.get_children("/job") if f"/job/{name}" < own]
    gone = threading.Event()
    if ahead and client.exists(f"/job/{max(ahead)}", watch=lambda _: gone.set()):
        gone.wait()
    return bool(ahead)


while True:
    report("wants")
    node = client.create("/job/n-", ephemeral=True, sequence=True, makepath=True)
    while wait_for_predecessor(node) and "recheck" in sys.argv:
        pass
    report("holds")
    time.sleep(5)
    report("releases")
    client.delete(node)
    time.sleep(0.5)
