"""Serves a restaurant's prices through a Redis cache. Run as a script, it lists raised prices."""

import os
import time
from contextlib import closing

import psycopg2
import redis
from flask import Flask, request

WRONG = os.environ.get("VARIANT") == "wrong"
DATABASE_URL = os.environ.get("DATABASE_URL", "postgresql://app:secret@db:5432/app")
STORE_IF_NEWER = """
local cached = redis.call('get', KEYS[1])
if cached and tonumber(cached:match('%d+')) >= tonumber(ARGV[1]) then return 0 end
return redis.call('set', KEYS[1], ARGV[1] .. ':' .. ARGV[2], 'ex', 86400)"""
cache = redis.Redis("redis", socket_timeout=2, decode_responses=True)
app = Flask(__name__)


def query(statement, *values):
    with closing(psycopg2.connect(DATABASE_URL, connect_timeout=3, tcp_user_timeout=3000)) as db:
        db.autocommit = True
        sql = db.cursor()
        sql.execute(statement, values)
        return sql.fetchall()


@app.get("/dishes/<int:dish>")
def show(dish):
    cached = cache.get(f"price:{dish}")
    if cached:
        return {"cents": int(cached.split(":")[1])}
    cache.incr("stats:misses")
    [(version, cents)] = query("SELECT version, cents FROM dishes WHERE id = %s", dish)
    time.sleep(0.05)  # Simulates loading the dish's allergens and photos.
    if WRONG:
        cache.set(f"price:{dish}", f"{version}:{cents}", ex=86400)
    else:
        cache.eval(STORE_IF_NEWER, 1, f"price:{dish}", version, cents)
    return {"cents": cents}


@app.put("/dishes/<int:dish>")
def change(dish):
    cents = int(request.form["cents"])
    update = "UPDATE dishes SET cents = %s, version = version + 1 WHERE id = %s RETURNING version"
    [(version,)] = query(update, cents, dish)
    if WRONG:
        cache.delete(f"price:{dish}")
    else:
        cache.eval(STORE_IF_NEWER, 1, f"price:{dish}", version, cents)
    query("INSERT INTO price_log (dish, cents) VALUES (%s, %s) RETURNING id", dish, cents)
    return {"cents": cents}


if __name__ == "__main__":
    for dish, cents in query("SELECT id, cents FROM dishes WHERE version > 1"):
        shown = cache.get(f"price:{dish}")
        if shown is None or shown.endswith(f":{cents}"):
            print(dish)
