"""Signs up users. This is a reconstruction of the reported design."""

import contextlib
import json
import random
import time
import uuid

import redis

LOGINS = ["ada", "bob", "cleo", "dan", "eve", "finn"]

store = redis.Redis(host="redis", decode_responses=True)


def acquire(name):
    token = str(uuid.uuid4())
    deadline = time.monotonic() + 1
    while time.monotonic() < deadline:
        if store.set(f"lock:{name}", token, nx=True, ex=10):
            return token
        time.sleep(0.2)
    return None


def release(name, token):
    with store.pipeline() as pipeline, contextlib.suppress(redis.WatchError):
        pipeline.watch(f"lock:{name}")
        if pipeline.get(f"lock:{name}") == token:
            pipeline.multi()
            pipeline.delete(f"lock:{name}")
            pipeline.execute()


@contextlib.contextmanager
def logged(name):
    print(json.dumps({"holds": name}), flush=True)
    try:
        yield
    finally:
        print(json.dumps({"releases": name}), flush=True)


def create_user(login):
    name = f"user:{login}"
    token = acquire(name)
    if not token:
        return None
    try:
        with logged(name):
            if store.hget("users", login):
                return None
            number = store.incr("user-number")
            with store.pipeline() as pipeline:
                pipeline.hset("users", login, number)
                pipeline.hset(f"user:{number}", mapping={"login": login, "posts": 0})
                pipeline.execute()
    finally:
        release(name, token)
    return number


while True:
    try:
        create_user(random.choice(LOGINS))
    except redis.RedisError as error:
        print(error, flush=True)
    time.sleep(2)
