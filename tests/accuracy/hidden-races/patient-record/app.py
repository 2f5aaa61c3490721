"""Shows patients their own records, on a server with a thread for each request.

Wrong: all threads share the request's context, so a patient can get another patient's record.
"""
import json
import os
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from types import SimpleNamespace

from mini import redis

RIGHT = os.environ.get("VARIANT") == "right"
PATIENTS = [("ann", "5f0c2a9be3d14c7f", "asthma"), ("bob", "8a61b04d97e2c358", "diabetes")]
context = threading.local() if RIGHT else SimpleNamespace()


def record_page():
    clinic = redis("GET", "clinic")
    return json.dumps({"clinic": clinic, "diagnosis": redis("GET", f"record:{context.user}")})


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, body=""):
        self.send_response(status)
        if body:
            self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        token = self.headers.get("Authorization", "").partition(" ")[2]
        user = redis("GET", f"token:{token}")
        if user is None:
            return self.answer(401)
        context.user = user
        self.answer(200, record_page())

    def do_POST(self):
        redis("INCR", "helpful")
        self.answer(200)

    def log_message(self, *_):
        pass


redis("SET", "clinic", "Riverside")
for name, secret, diagnosis in PATIENTS:
    redis("MSET", f"token:{secret}", name, f"record:{name}", diagnosis)
ThreadingTCPServer(("", int(os.environ.get("PORT", 8000))), Handler).serve_forever()
