"""Settles the open payments."""

import time

from redlock import RedLock

SERVERS = [{"host": f"redis-{n}", "port": 6379, "db": 0} for n in (1, 2, 3)]

while True:
    with RedLock("payments", connection_details=SERVERS, ttl=10000):
        print('{"holds": "payments"}', flush=True)
        time.sleep(1)
        print('{"releases": "payments"}', flush=True)
    time.sleep(2)
