"""Forwards connections to the Redis primary, and closes them when the Sentinels name another.

Scenarios that release 813cb53 saved run this file through the link in data/libraries/services/.
"""

import contextlib
import select
import socket
import time

CHECK_INTERVAL = 0.5  # seconds


def find_primary() -> str:
    with socket.create_connection(("sentinel", 26379)) as sentinel:
        sentinel.sendall(b"SENTINEL get-master-addr-by-name mymaster\r\n")
        return sentinel.recv(200).split(b"\r\n")[2].decode()


def serve(listener: socket.socket, primary: str, peers: dict[socket.socket, socket.socket]) -> None:
    """Returns when `primary` has been replaced."""
    next_check = 0.0
    while True:
        if time.monotonic() >= next_check:
            if find_primary() != primary:
                return
            next_check = time.monotonic() + CHECK_INTERVAL
        for ready in select.select([listener, *peers], [], [], CHECK_INTERVAL)[0]:
            if ready is listener:
                connect(listener.accept()[0], primary, peers)
            elif ready in peers:
                forward(ready, peers)


def connect(client: socket.socket, primary: str, peers: dict[socket.socket, socket.socket]) -> None:
    try:
        server = socket.create_connection((primary, 6379), CHECK_INTERVAL)
    except OSError:
        client.close()
        return
    peers[client], peers[server] = server, client


def forward(source: socket.socket, peers: dict[socket.socket, socket.socket]) -> None:
    with contextlib.suppress(OSError):
        if data := source.recv(65536):
            peers[source].sendall(data)
            return
    peers.pop(target := peers.pop(source)).close()
    target.close()


def main() -> None:
    listener = socket.create_server(("", 6379))
    while True:
        peers: dict[socket.socket, socket.socket] = {}
        serve(listener, find_primary(), peers)
        for connection in peers:
            connection.close()


main()
