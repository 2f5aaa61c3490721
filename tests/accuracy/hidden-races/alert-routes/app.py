"""Pages the engineer who is on call for an alert's team.

Wrong: a reload deletes the routes before it writes them again. An alert in between is acknowledged
with status 200, and nobody is paged.
"""
import json
import os
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"
ROUTES = ("database", "ann", "website", "bob")
REPLACE = "redis.call('DEL', KEYS[1]) redis.call('HSET', KEYS[1], unpack(ARGV))"


def reload_routes():
    if RIGHT:
        redis("EVAL", REPLACE, 1, "routes", *ROUTES)
    else:
        redis("DEL", "routes")
        redis("HSET", "routes", *ROUTES)
    return {"routes": len(ROUTES) // 2}


def alert(number):
    engineer = redis("HGET", "routes", "database")
    if engineer:
        redis("SADD", f"pages:{engineer}", number)
    return {"paged": [engineer] if engineer else []}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        path, _, query = self.path.partition("?")
        body = json.dumps(reload_routes() if path == "/reload" else alert(query)).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


redis("HSET", "routes", *ROUTES)
TCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
