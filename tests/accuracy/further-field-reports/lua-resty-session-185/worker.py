"""Serves parallel requests of one session. This is a reconstruction of the reported design."""

import contextlib
import json
import os
import threading
import time
import uuid

import redis

FIXED = os.environ.get("VARIANT") == "right"
SESSION = "sessions:alice"
LOCK = f"{SESSION}.lock"
POOL_SIZE = 1
POLL = 0.5
MAX_WAIT = 30
RELEASE = 'if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end'

pool = redis.BlockingConnectionPool.from_url(
    os.environ.get("REDIS_URL", "redis://redis"),
    max_connections=POOL_SIZE,
    timeout=60,
    socket_timeout=5,
)


def say(event):
    line = json.dumps({event: "session", "holder": threading.current_thread().name})
    print(line + "\n", end="", flush=True)


def connect():
    """Takes a connection from the pool until the returned client is closed."""
    return redis.Redis(connection_pool=pool, single_connection_client=True)


def open_session(token):
    with contextlib.ExitStack() as stack:
        store = stack.enter_context(connect())
        for _ in range(int(MAX_WAIT / POLL)):
            if store.set(LOCK, token, nx=True, ex=MAX_WAIT + 1):
                return True
            if FIXED:
                stack.close()
            time.sleep(POLL)
            if FIXED:
                store = stack.enter_context(connect())
    return False


def close_session(token):
    with connect() as store:
        store.eval(RELEASE, 1, LOCK, token)


def handle_request():
    token = uuid.uuid4().hex
    say("wants")
    if not open_session(token):
        say("failed")
        return
    say("holds")
    try:
        time.sleep(0.5)
    finally:
        say("releases")
        close_session(token)


def serve():
    while True:
        try:
            handle_request()
        except redis.RedisError as error:
            say("unsure")
            print(error, flush=True)
        time.sleep(5)


threading.Thread(target=serve, daemon=True).start()
serve()
