#!/usr/bin/env python3
"""One replica of the bakery's registers. It keeps the newest version of each client's register.

A datagram has a header (kind, request ID) and then registers (client, version, choosing, ticket).
The first argument selects the variant.
"""
import os
import socket
import struct
import sys
import time

VARIANT = sys.argv[1]
PATH = os.path.join(os.environ.get("LOCKSTEP_DATA", "/var/tmp"), "registers")
HEADER = struct.Struct("!BQ")
REGISTER = struct.Struct("!HQ?I")
READ, VALUES, WRITE, WRITTEN = 1, 2, 3, 4


def pack(registers):
    return b"".join(REGISTER.pack(*register) for register in registers.values())


def save(registers):
    while True:
        try:
            with open(PATH + ".new", "wb") as file:
                file.write(pack(registers))
                file.flush()
                os.fsync(file.fileno())
            os.replace(PATH + ".new", PATH)
            if VARIANT != "no-directory-sync":
                directory = os.open(os.path.dirname(PATH), os.O_RDONLY)
                try:
                    os.fsync(directory)
                finally:
                    os.close(directory)
            return
        except OSError:
            time.sleep(0.2)


def serve():
    registers = {}
    if os.path.exists(PATH):
        with open(PATH, "rb") as file:
            registers = {register[0]: register for register in REGISTER.iter_unpack(file.read())}
    # A crash may have left the file unsynced.
    save(registers)
    link = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    link.bind(("", 7000))
    print("listening", flush=True)
    while True:
        try:
            data, sender = link.recvfrom(4096)
            kind, request = HEADER.unpack_from(data)
            if kind == READ:
                link.sendto(HEADER.pack(VALUES, request) + pack(registers), sender)
                continue
            new = REGISTER.unpack_from(data, HEADER.size)
            old = registers.get(new[0])
            if old is None or new[1] > old[1] or VARIANT == "overwrites-newer":
                registers[new[0]] = new
                save(registers)
            link.sendto(HEADER.pack(WRITTEN, request), sender)
        except OSError:
            time.sleep(0.1)


serve()
