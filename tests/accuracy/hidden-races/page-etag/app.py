"""Serves a page with an ETag, and answers 304 to a cache that has the current version.

Wrong: it reads the text and the ETag separately. A cache that gets the old text with the new ETag
keeps that text until the next edit.
"""
import hashlib
import os
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"
READ_BOTH = "return table.concat(redis.call('HMGET', KEYS[1], 'text', 'etag'), '|')"


def read_page():
    if RIGHT:
        return redis("EVAL", READ_BOTH, 1, "page").rsplit("|", 1)
    return redis("HGET", "page", "text"), redis("HGET", "page", "etag")


def etag_of(text):
    return '"%s"' % hashlib.sha256(text.encode()).hexdigest()[:12]


def write_page(text):
    redis("HSET", "page", "text", text, "etag", etag_of(text))


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, body, etag):
        self.send_response(status)
        self.send_header("ETag", etag)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        text, etag = read_page()
        if self.headers["If-None-Match"] == etag:
            self.answer(304, "", etag)
        else:
            self.answer(200, text, etag)

    def do_PUT(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        write_page(text)
        self.answer(200, "", etag_of(text))

    def log_message(self, *_):
        pass


redis("HSETNX", "page", "text", "Welcome")
redis("HSETNX", "page", "etag", etag_of("Welcome"))
TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
