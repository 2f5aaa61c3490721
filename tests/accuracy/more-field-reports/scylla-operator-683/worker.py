"""Elects one operator to manage clusters. This is a reconstruction of the reported design."""

import datetime
import os
import signal
import time
import uuid

import pykube
import requests

LEASE_NAMES = {
    "previous": "operator-lock",
    "wrong": "operator-leader",
    "right": "operator-lock",
}
NAME = LEASE_NAMES[os.environ["VARIANT"]]
LEASE = 30
RENEW_DEADLINE = 15
RETRY_PERIOD = 2

api = pykube.HTTPClient(pykube.KubeConfig.from_file(), timeout=3)


def call(method, path, body=None):
    return getattr(api, method)(
        version="coordination.k8s.io/v1", namespace="default", url=path, json=body
    )


class Elector:
    def __init__(self):
        self.identity = str(uuid.uuid4())
        self.lease = None
        self.changed = 0

    def write(self, holder):
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        spec = {"holderIdentity": holder, "leaseDurationSeconds": LEASE, "renewTime": now}
        if self.lease is None:
            reply = call("post", "leases", {"metadata": {"name": NAME}, "spec": spec})
        else:
            reply = call("put", f"leases/{NAME}", {**self.lease, "spec": spec})
        reply.raise_for_status()
        self.lease, self.changed = reply.json(), time.monotonic()

    def acquire_or_renew(self):
        reply = call("get", f"leases/{NAME}")
        if reply.status_code == 404:
            self.lease = None
        else:
            reply.raise_for_status()
            if reply.json() != self.lease:
                self.lease, self.changed = reply.json(), time.monotonic()
            taken = self.lease["spec"].get("holderIdentity", "") not in ("", self.identity)
            if taken and time.monotonic() - self.changed < LEASE:
                return False
        self.write(self.identity)
        return True

    def try_to_lead(self):
        try:
            return self.acquire_or_renew()
        except requests.RequestException as error:
            print(error, flush=True)
            return False


def lead(elector, stop):
    print('{"holds": "operator"}', flush=True)
    renewed = time.monotonic()
    while not stop:
        if time.monotonic() - renewed > RENEW_DEADLINE:
            print('{"lost": "operator"}', flush=True)
            return
        time.sleep(RETRY_PERIOD)
        started = time.monotonic()
        if elector.try_to_lead():
            renewed = started
    print('{"releases": "operator"}', flush=True)
    if elector.lease and elector.lease["spec"].get("holderIdentity") == elector.identity:
        try:
            elector.write("")
        except requests.RequestException as error:
            print(error, flush=True)


def main():
    stop = []
    signal.signal(signal.SIGTERM, lambda number, _: stop.append(number))
    elector = Elector()
    while not stop:
        if elector.try_to_lead():
            lead(elector, stop)
        else:
            time.sleep(RETRY_PERIOD)


main()
