"""A wiki page. An editor loads the text, adds to it, and saves it with the text that was loaded.

Wrong: the save ignores which text the editor has loaded, so it removes any addition since then.
"""
import json
import os
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"
SET_IF_UNCHANGED = """
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1
"""


def load():
    return redis("GET", "page")


def save(base, text):
    if RIGHT:
        return redis("EVAL", SET_IF_UNCHANGED, 1, "page", base, text)
    return redis("SET", "page", text)


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, value):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.answer(200, {"text": load()})

    def do_PUT(self):
        edit = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(200 if save(edit["base"], edit["text"]) else 409, {})

    def log_message(self, *_):
        pass


redis("SETNX", "page", "Agenda")
TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
