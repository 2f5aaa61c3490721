import asyncio

import coupons
import pytest


@pytest.fixture(autouse=True)
def coupon():
    coupons.store.flushdb()
    coupons.store.set("coupon:17", "10 %")


def test_flask_coupon():
    client = coupons.with_flask().test_client()
    assert client.post("/coupons/17").json["result"] == "redeemed"


def test_flask_counters():
    client = coupons.with_flask().test_client()
    assert client.post("/views").status_code == client.post("/likes").status_code == 200


def test_fastapi_coupon():
    from fastapi.testclient import TestClient
    assert TestClient(coupons.with_fastapi()).post("/coupons/17").json()["result"] == "redeemed"


def test_wsgi_transport():
    import httpx
    client = httpx.Client(transport=httpx.WSGITransport(app=coupons.with_flask()))
    assert client.post("http://test/coupons/17").json()["result"] == "redeemed"


def test_asgi_transport():
    import httpx
    client = httpx.AsyncClient(transport=httpx.ASGITransport(app=coupons.with_fastapi()))
    assert asyncio.run(client.post("http://test/coupons/17")).json()["result"] == "redeemed"
