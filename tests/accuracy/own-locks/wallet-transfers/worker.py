"""Moves money between wallets. Each wallet is a locked byte range of one file."""
import fcntl
import os
import random
import sys
import time

VARIANT = sys.argv[1]
PATH = "/dev/shm/shared/wallets.dat"
RECORD = 16
WALLETS = 4


def audit(wallet):
    """Reads a wallet's record for the audit of a large transfer."""
    if VARIANT == "wrong":
        with open(PATH, "rb") as file:
            file.seek(wallet * RECORD)
            return file.read(RECORD)
    return os.pread(ledger, RECORD, wallet * RECORD)


ledger = os.open(PATH, os.O_RDWR | os.O_CREAT, 0o666)
while True:
    pair = sorted(random.sample(range(WALLETS), 2))
    amount = random.randrange(1000)
    for wallet in pair:
        fcntl.lockf(ledger, fcntl.LOCK_EX, RECORD, wallet * RECORD)
        print('{"holds": "wallet-%d"}' % wallet, flush=True)
    if amount >= 800:
        audit(pair[0])
    time.sleep(0.8)
    for wallet in reversed(pair):
        print('{"releases": "wallet-%d"}' % wallet, flush=True)
        fcntl.lockf(ledger, fcntl.LOCK_UN, RECORD, wallet * RECORD)
    time.sleep(random.uniform(1, 2.5))
