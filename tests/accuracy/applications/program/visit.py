"""visit.py RACE SESSION ADDITION: the application's test, which makes one user's requests."""

import json
import socket
import sys

import web
from additions import ADDITIONS
from races import RACES

LOGIN = "user=ann&password=correct-horse-battery"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def endpoints_of(race, addition):
    return ADDITIONS[addition] + RACES[race].visit


def visit(race, session, addition, send):
    """`send` takes a method, a path, headers and a body, and returns the headers and the data."""
    credentials = {}
    if session != "none":
        headers, data = send("POST", "/login", FORM, LOGIN)
        if session == "cookie":
            credentials = {"Cookie": headers["set-cookie"].partition(";")[0]}
        else:
            credentials = {"Authorization": f"Bearer {data['token']}"}
    for endpoint in endpoints_of(race, addition):
        send(endpoint.method, endpoint.path, credentials, "")


def send_over_http(method, path, headers, body):
    with socket.create_connection(("localhost", 8000)) as server:
        headers = {"Host": "localhost:8000", **headers}
        server.sendall(web.message(f"{method} {path} HTTP/1.1", headers, body))
        words, headers, text = web.read_message(server.makefile("rb"))
    assert words[1] == "200", f"{method} {path} got {words[1]}"
    return headers, json.loads(text)


if __name__ == "__main__":
    visit(*sys.argv[1:], send_over_http)
