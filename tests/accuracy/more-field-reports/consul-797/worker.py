"""Runs a command under a Consul lock. This is a reconstruction of the reported design."""

import os
import signal
import subprocess
import sys
import time

import requests

FIXED = os.environ.get("VARIANT") == "right"
HOST = os.environ.get("LOCKSTEP_SERVERS", "localhost").split(",")[0]
ADDRESS = os.environ.get("CONSUL_HTTP_ADDR", f"{HOST}:8500")
KEY = "kv/service/scheduler/.lock"

http = requests.Session()
stop = []


def call(method, path, body=None, **query):
    url = f"http://{ADDRESS}/v1/{path}"
    reply = http.request(method, url, params=query, json=body, timeout=3)
    reply.raise_for_status()
    return reply.json()


def wait_and_renew(session):
    time.sleep(2)
    call("PUT", f"session/renew/{session}")


def supervise(session):
    child = subprocess.Popen(sys.argv[1:])
    try:
        while not stop and child.poll() is None:
            wait_and_renew(session)
            if call("GET", KEY, consistent="")[0].get("Session") != session:
                break
    finally:
        child.terminate()
        child.wait()
        call("PUT", KEY, release=session)


def run_under_lock():
    session = call("PUT", "session/create", {"TTL": "15s"})["ID"]
    try:
        while not stop:
            if call("PUT", KEY, acquire=session):
                return supervise(session)
            wait_and_renew(session)
    finally:
        call("PUT", f"session/destroy/{session}")


for shutdown in [signal.SIGINT, signal.SIGTERM] if FIXED else [signal.SIGINT]:
    signal.signal(shutdown, lambda number, _: stop.append(number))
while not stop:
    try:
        run_under_lock()
    except requests.RequestException as error:
        print(error, flush=True)
        time.sleep(2)
