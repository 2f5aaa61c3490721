"""A wallet in which most endpoints can lose an update, unless FIXED is set."""
import json
import os
import random
import secrets
import string
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl

import redis

store = redis.Redis()
OK = {"ok": True}
FIXED = "FIXED" in os.environ


def add(key, amount=1):
    if FIXED:
        store.incrby(key, amount)
    else:
        store.set(key, int(store.get(key) or 0) + amount)


def take(key, amount, limit):
    """The check is a step of its own, so only two large amounts can exceed the limit."""
    if FIXED:
        script = ("if (redis.call('GET', KEYS[1]) or 0) + ARGV[1] > 0 + ARGV[2] then return 0 end "
                  "return redis.call('INCRBY', KEYS[1], ARGV[1])")
        return (200, OK) if store.eval(script, 1, key, amount, limit) else (402, {})
    if int(store.get(key) or 0) + amount > limit:
        return 402, {}
    store.incrby(key, amount)
    return 200, OK


def add_once(path, key, nonce):
    if store.delete("nonce:" + nonce) if nonce else store.sadd("seen" + path, uuid.UUID(key).hex):
        add("sum" + path)
    return 200, OK


def refuse(path):
    if path.endswith("logged"):
        store.incr("refusals")
    return 200, "<h1>Wallet</h1><p>Log in first.</p>" if path.endswith("page") else {"ok": False}


def handle(path, fields, headers, session):
    if path.startswith("/add/"):
        return add_once(path, headers["Idempotency-Key"] or fields.get("once"), fields.get("nonce"))
    if path.startswith("/expired/"):
        return refuse(path)
    if path == "/form":
        nonce = secrets.token_hex(8)
        store.set("nonce:" + nonce, 1)
        return 200, {"nonce": nonce}
    if path == "/ticket":
        return 200, {"id": store.incr("tickets"), "at": time.strftime("%d %b %Y"),
                     "code": "".join(random.choices(string.ascii_lowercase, k=8))}
    if path == "/withdraw":
        return take("withdrawn", fields["amount"], 100)
    if path == "/spend":
        return take("spent:" + session, 1, 1)
    if path == "/profile":
        for name, value in fields.items():
            add(name, value) if name == "credit" else store.hset("profile", name, value)
    if path == "/vote" and store.sadd("voters", session):
        add("votes")
    if path == "/click":
        add("clicks")
    if path == "/pixel":
        threading.Timer(0.2, add, ["views"]).start()
    return (404, {}) if path == "/missing" else (200, OK)


class Handler(BaseHTTPRequestHandler):
    def answer(self):
        path, _, query = self.path.partition("?")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        session = self.headers.get("Cookie", "").removeprefix("sid=") or secrets.token_hex(8)
        fields = {**dict(parse_qsl(query)), **json.loads(body or "{}")}
        status, value = handle(path, fields, self.headers, session)
        self.send_response(status)
        if path == "/":
            self.send_header("Set-Cookie", "sid=" + session)
        self.end_headers()
        self.wfile.write((value if isinstance(value, str) else json.dumps(value)).encode())

    do_GET = do_POST = answer


ThreadingHTTPServer(("", 8000), Handler).serve_forever()
