#!/usr/bin/python3
"""Asks any server for the lock, and increments the counter while it holds the lock."""

import random
import socket

from counter import NODE, SERVERS, forever, increment, report


def ask(verb: str, token: int = 0) -> int:
    try:
        with socket.create_connection((random.choice(SERVERS), 7001), 1.5) as connection:
            connection.sendall(f"{verb} {NODE} {token}\n".encode())
            return int(connection.makefile().readline())
    except (OSError, ValueError):
        return 0


def turn() -> None:
    report("wants")
    if token := ask("acquire"):
        increment(0.3, token)
        ask("release", token)
    else:
        report("unsure")


forever(turn, ())
