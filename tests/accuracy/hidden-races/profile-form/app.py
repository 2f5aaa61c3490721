"""A profile. One form changes its name, and another request changes its city.

Wrong: the form saves the city that it has loaded, so it undoes a move since then.
"""
import json
import os
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"


class Handler(BaseHTTPRequestHandler):
    def answer(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def body(self):
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def do_GET(self):
        self.answer({"city": redis("HGET", "profile", "city")})

    def do_PUT(self):
        form = self.body()
        city = () if RIGHT else ("city", form["city"])
        redis("HSET", "profile", "name", form["name"], *city)
        self.answer({})

    def do_POST(self):
        redis("HSET", "profile", "city", self.body()["city"])
        self.answer({})

    def log_message(self, *_):
        pass


redis("HSETNX", "profile", "city", "Rome")
TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
