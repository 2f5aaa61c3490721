"""Elects one operator to manage tenants. This is a reconstruction of the reported design."""

import datetime
import os
import signal
import threading
import time
import uuid

import pykube
import requests

FIXED = os.environ.get("VARIANT") == "right"
NAME = "operator-lock"
IDENTITY = str(uuid.uuid4())
LEASE = 60
RENEW_DEADLINE = 15
RETRY_PERIOD = 5

api = pykube.HTTPClient(pykube.KubeConfig.from_file())
stop = threading.Event()


def call(method, path, deadline, body=None):
    timeout = None if deadline is None else max(deadline - time.monotonic(), 0.001)
    return getattr(api, method)(
        version="coordination.k8s.io/v1", namespace="default", url=path, json=body, timeout=timeout
    )


class Elector:
    def __init__(self):
        self.lease = None
        self.changed = 0

    def holder(self):
        return self.lease["spec"].get("holderIdentity", "") if self.lease else ""

    def observe(self, reply):
        reply.raise_for_status()
        if reply.json() != self.lease:
            self.lease, self.changed = reply.json(), time.monotonic()

    def write(self, holder, duration, deadline):
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        spec = {"holderIdentity": holder, "leaseDurationSeconds": duration, "renewTime": now}
        if self.lease is None:
            reply = call("post", "leases", deadline, {"metadata": {"name": NAME}, "spec": spec})
        else:
            reply = call("put", f"leases/{NAME}", deadline, {**self.lease, "spec": spec})
        self.observe(reply)

    def acquire_or_renew(self, deadline):
        try:
            reply = call("get", f"leases/{NAME}", deadline)
            if reply.status_code == 404:
                self.lease = None
            else:
                self.observe(reply)
            if self.holder() not in ("", IDENTITY) and time.monotonic() - self.changed < LEASE:
                return False
            self.write(IDENTITY, LEASE, deadline)
        except requests.RequestException as error:
            print(error, flush=True)
            return False
        return True

    def renew(self):
        deadline = time.monotonic() + RENEW_DEADLINE
        while time.monotonic() < deadline:
            if self.acquire_or_renew(deadline):
                return True
            time.sleep(max(min(RETRY_PERIOD, deadline - time.monotonic()), 0))
        return False

    def release(self):
        if self.holder() != IDENTITY:
            return
        try:
            self.write("", 1, time.monotonic() + RENEW_DEADLINE if FIXED else None)
        except requests.RequestException as error:
            print(error, flush=True)

    def run(self, on_started_leading, on_stopped_leading):
        while not self.acquire_or_renew(time.monotonic() + RENEW_DEADLINE):
            if stop.wait(RETRY_PERIOD):
                return
        on_started_leading()
        while not stop.wait(RETRY_PERIOD) and self.renew():
            pass
        if stop.is_set():
            # The application stops its controllers before it cancels the election.
            on_stopped_leading()
            self.release()
        else:
            self.release()
            on_stopped_leading()


def start_controllers():
    print('{"holds": "operator"}', flush=True)


def stop_controllers():
    print('{"releases": "operator"}', flush=True)


signal.signal(signal.SIGTERM, lambda *_: stop.set())
while not stop.is_set():
    Elector().run(start_controllers, stop_controllers)
