"""A minimal HTTP server with a thread for each request, so that the program starts quickly."""

import _thread
import json
import socket


def read_message(stream):
    """Returns the words of the first line, the headers and the body."""
    words, headers = stream.readline().decode().split(), {}
    while line := stream.readline().decode().strip():
        name, _, value = line.partition(":")
        headers[name.lower()] = value.strip()
    return words, headers, stream.read(int(headers.get("content-length", 0))).decode()


def message(first_line, headers, body):
    headers = {**headers, "Content-Length": len(body), "Connection": "close"}
    lines = [first_line, *(f"{name}: {value}" for name, value in headers.items()), "", body]
    return "\r\n".join(lines).encode()


def answer(client, handle):
    with client, client.makefile("rb") as stream:
        words, headers, body = read_message(stream)
        if words:
            status, headers, data = handle(words[0], words[1], headers, body)
            headers = {"Content-Type": "application/json", **headers}
            client.sendall(message(f"HTTP/1.1 {status} X", headers, json.dumps(data)))


def serve(handle):
    server = socket.create_server(("", 8000))
    while True:
        _thread.start_new_thread(answer, (server.accept()[0], handle))
