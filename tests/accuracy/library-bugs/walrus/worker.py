"""Sends a batch of invoices."""

import time

from walrus import Database

db = Database(host="redis")
while True:
    print('{"wants": "invoices"}', flush=True)
    with db.lock("invoices", ttl=5000):
        print('{"holds": "invoices"}', flush=True)
        time.sleep(1)
        print('{"releases": "invoices"}', flush=True)
    time.sleep(1)
