"""Locks an SQLite file as a driver does that uses locks of open file descriptions."""
import fcntl
import os
import struct
import time

RESERVED, SHARED = (0x4000_0001, 1), (0x4000_0002, 510)
file = os.open("cards.db", os.O_RDWR | os.O_CREAT)
for kind, (start, size) in ((fcntl.F_RDLCK, SHARED), (fcntl.F_WRLCK, RESERVED),
                            (fcntl.F_WRLCK, SHARED), (fcntl.F_UNLCK, (0, 0))):
    fcntl.fcntl(file, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", kind, os.SEEK_SET, start, size, 0))
time.sleep(100)
