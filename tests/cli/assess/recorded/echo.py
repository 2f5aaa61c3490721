"""Repeats the secrets of a request in Redis and in its log. Its counter has a race.

With an argument, this file tests that server instead.
"""
import base64
import re
import sys
import zlib
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import unquote_plus
from urllib.request import urlopen

import redis

store = redis.Redis()


class Handler(BaseHTTPRequestHandler):
    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers["Content-Encoding"] == "deflate":
            body = zlib.decompress(body)
        print(self.path, body[:500], base64.b64encode(body[:500]), flush=True)
        secret = "".join(re.findall(r"[Pp]lanted[\w-]*|7\d7\d", unquote_plus(body.decode())))
        if self.path.startswith("/count"):
            key = f"tries:{secret}"
            store.set(key, int(store.get(key) or 0) + 1)
        if self.path == "/login":
            store.set("session:" + re.search(r"user=(\w+)", body.decode())[1], 1)
        elif secret:
            store.sadd("words", secret)
        self.send_response(200)
        self.end_headers()

    do_GET = do_POST = answer


if len(sys.argv) == 1:
    HTTPServer(("", 8000), Handler).serve_forever()
urlopen("http://localhost:8000/upload", bytes(3 << 20))
urlopen("http://localhost:8000/visit", b"planted")
