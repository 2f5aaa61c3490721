"""Charges a customer through the payment account of the shop's current region.

Wrong: it reads the account and its currency separately. If the region changes in between, the old
account is charged in the new currency.
"""
import http.client
import json
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
REGIONS = {"europe": ("acct_europe", "EUR"), "america": ("acct_america", "USD")}
READ_BOTH = "return table.concat(redis.call('HMGET', KEYS[1], 'account', 'currency'), ' ')"


def merchant():
    if RIGHT:
        return redis("EVAL", READ_BOTH, 1, "merchant").split()
    return redis("HGET", "merchant", "account"), redis("HGET", "merchant", "currency")


def charge(order):
    account, currency = merchant()
    body = json.dumps({"order": order, "amount": 20, "currency": currency})
    payments = http.client.HTTPConnection(os.environ.get("PAYMENTS_HOST", "payments"))
    payments.request("POST", "/charges", body, {"Merchant-Account": account})
    payments.getresponse().read()
    payments.close()


def set_region(region):
    account, currency = REGIONS[region]
    redis("HSET", "merchant", "account", account, "currency", currency)


set_region("europe")
serve({"/charge": charge, "/region": set_region})
