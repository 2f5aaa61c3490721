import os
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def call(command):
    with socket.create_connection(("cache", 6379)) as link:
        link.sendall(command.encode() + b"\r\n")
        reply = link.recv(99)
    if not reply.startswith((b":", b"+")):
        raise OSError(reply)
    return reply[1:]


class Likes(BaseHTTPRequestHandler):
    def do_POST(self):
        if os.environ["VARIANT"] == "right":
            call("INCR likes")
        else:
            call(f"SET likes {int(call('INCRBY likes 0')) + 1}")
        self.send_response(204)
        self.end_headers()


ThreadingHTTPServer(("", 8000), Likes).serve_forever()
