"""Gives each new visitor a guest number in a cookie. That number identifies the visitor's cart.

Wrong: it increments the counter and then reads it, so two visitors can get the same number.
"""
import os
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"


def new_guest():
    if RIGHT:
        return redis("INCR", "guests")
    redis("INCR", "guests")
    return redis("GET", "guests")


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        guest = new_guest()
        self.send_response(204)
        self.send_header("Set-Cookie", f"guest={guest}; Path=/; HttpOnly")
        self.end_headers()

    def log_message(self, *_):
        pass


TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
