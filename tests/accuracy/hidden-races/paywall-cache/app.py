"""Serves an article to subscribers. A CDN may give a free article to everyone.

Wrong: the flag and the text are read separately, so the CDN can be told to share the paid text.
"""
import os
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"
EDITIONS = {"free": ("no", "A short preview"), "paid": ("yes", "The whole investigation")}
READ_BOTH = "return table.concat(redis.call('HMGET', KEYS[1], 'paywall', 'text'), '|')"


def publish(edition):
    paywall, text = EDITIONS[edition]
    redis("HSET", "article", "paywall", paywall, "text", text)


def read_article():
    if RIGHT:
        return redis("EVAL", READ_BOTH, 1, "article").split("|")
    return redis("HGET", "article", "paywall"), redis("HGET", "article", "text")


class Handler(BaseHTTPRequestHandler):
    def answer(self, text, caching):
        self.send_response(200)
        self.send_header("Cache-Control", caching)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self):
        paywall, text = read_article()
        self.answer(text, "private" if paywall == "yes" else "public, max-age=86400")

    def do_POST(self):
        publish(self.path.partition("?")[2])
        self.answer("", "no-store")

    def log_message(self, *_):
        pass


publish("free")
TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
