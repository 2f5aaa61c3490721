"""Extends a session with each page: by 15 minutes, or by eight hours for the editor.

Wrong: a page reads the deadline and then writes it. If the editor opens in between, its session
ends after 15 minutes, and the author cannot save the text.
"""
import os
import secrets
import time
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"
IDLE_SECONDS = {"/home": 900, "/inbox": 900, "/profile": 900, "/editor": 28800}
EXTEND = """
local deadline = tonumber(redis.call('GET', KEYS[1]) or 0)
if deadline < tonumber(ARGV[1]) then return 0 end
redis.call('SET', KEYS[1], math.max(deadline, tonumber(ARGV[2])))
return 1
"""


def extend(key, seconds):
    now = int(time.time())
    if RIGHT:
        return redis("EVAL", EXTEND, 1, key, now, now + seconds)
    deadline = int(redis("GET", key) or 0)
    if deadline < now:
        return False
    redis("SET", key, max(deadline, now + seconds))
    return True


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, cookie=None):
        self.send_response(status)
        if cookie:
            self.send_header("Set-Cookie", cookie)
        self.send_header("Content-Length", 0)
        self.end_headers()

    def do_POST(self):
        token = secrets.token_hex(16)
        redis("SET", f"session:{token}", int(time.time()) + 600)
        self.answer(200, f"session={token}; Path=/")

    def do_GET(self):
        if self.path not in IDLE_SECONDS:
            return self.answer(404)
        token = self.headers.get("Cookie", "").partition("session=")[2]
        self.answer(200 if extend(f"session:{token}", IDLE_SECONDS[self.path]) else 401)

    def log_message(self, *_):
        pass


TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
