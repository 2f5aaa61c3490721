"""Shows its claim by listening on a port, and works only if every peer's port is closed."""
import os
import socket
import sys
import time

WRONG = sys.argv[1] == "wrong"
MEMBERS = ["client-1", "client-2", "client-3"]
ME = os.environ["LOCKSTEP_NODE"]
PORT = 7400


def say(event, lock, fields=""):
    os.write(1, f'{{"{event}": "{lock}"{fields}}}\n'.encode())


def rest(shortest, longest):
    time.sleep(shortest + (longest - shortest) * os.urandom(1)[0] / 255)


def others_are_idle():
    for peer in MEMBERS:
        if peer == ME:
            continue
        try:
            socket.create_connection((peer, PORT), timeout=1).close()
        except ConnectionRefusedError:
            continue
        except OSError:
            pass  # An unreachable peer may be working.
        return False
    return True


def claim():
    if not others_are_idle():
        return None
    listener = socket.create_server(("", PORT), backlog=1024)
    if WRONG or others_are_idle():
        return listener
    listener.close()
    return None


if ME not in MEMBERS:
    sys.exit(f"{ME} is not a member")
rest(0.3, 1.5)
while True:
    while not (listener := claim()):
        rest(0.4, 1.2)
    say("holds", "restart")
    time.sleep(1)
    say("releases", "restart")
    listener.close()
    rest(1.5, 4)
