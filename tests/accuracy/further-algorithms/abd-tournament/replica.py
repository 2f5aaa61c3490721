#!/usr/bin/env python3
"""One replica of a set of ABD registers. The first argument is `right` or a mutant's name.

Each register has a timestamp and a value. The replica keeps the value with the highest timestamp,
and saves it before it replies.
"""
import json
import os
import socket
import sys
import time

MODE = sys.argv[1]
PORT = 7800
STATE = "/var/tmp/registers"


def save(state):
    while True:
        try:
            with open(STATE + ".new", "w") as file:
                file.write(json.dumps(state))
                file.flush()
                os.fsync(file.fileno())
            os.replace(STATE + ".new", STATE)
            directory = os.open("/var/tmp", os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)
            return
        except OSError:
            time.sleep(0.5)


def load(initial):
    try:
        with open(STATE) as file:
            state = json.load(file)
    except FileNotFoundError:
        return initial
    # The previous process may have died before its last sync.
    save(state)
    return state


def main():
    registers = load({})
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sock.bind(("", PORT))
    while True:
        try:
            data, client = sock.recvfrom(4096)
        except OSError:
            continue
        request = json.loads(data)
        if request["type"] == "query":
            reply = {"type": "values", "id": request["id"], "registers": registers}
        else:
            newer = {name: entry for name, entry in request["registers"].items()
                     if name not in registers or entry[0] > registers[name][0]
                     or MODE == "overwrites"}
            if newer:
                registers.update(newer)
                save(registers)
            reply = {"type": "stored", "id": request["id"], "registers": {}}
        try:
            sock.sendto(json.dumps(reply).encode(), client)
        except OSError:
            pass


main()
