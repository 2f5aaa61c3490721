#!/usr/bin/python3
"""Uses several of kazoo's recipes, and reports no holds."""

import os
import time

from kazoo.client import KazooClient

client = KazooClient("zookeeper", timeout=4)
client.start()
client.Party("/members", os.environ["LOCKSTEP_NODE"]).join()
client.ensure_path("/data")
while True:
    for guard in (
        client.Lock("/mutex"),
        client.ReadLock("/readers"),
        client.Semaphore("/permits", max_leases=2),
    ):
        with guard:
            time.sleep(0.7)
            transaction = client.transaction()
            transaction.set_data("/data", b"1")
            transaction.create("/data/log-", sequence=True)
            transaction.commit()
