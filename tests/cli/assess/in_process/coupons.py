"""A coupon that can be redeemed twice, with Flask and with FastAPI, and counters without a race."""
import redis

store = redis.Redis()


def redeem(code: str):
    if store.get(f"coupon:{code}") is None:
        return {"result": "used"}
    store.delete(f"coupon:{code}")
    store.incr("redeemed")
    return {"result": "redeemed"}


def count_view():
    store.incr("views")
    return {}


def count_like():
    store.incr("likes")
    return {}


def with_flask():
    from flask import Flask
    app = Flask(__name__)
    app.post("/coupons/<code>")(redeem)
    app.post("/views")(count_view)
    app.post("/likes")(count_like)
    return app


def with_fastapi():
    from fastapi import FastAPI
    app = FastAPI()
    app.post("/coupons/{code}")(redeem)
    return app
