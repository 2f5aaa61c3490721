"""Edits and deletes each of 80 new children: python3 confirm.py PORT API_KEY

The server must have at least two workers.
"""

import http.client
import json
import sys
import time
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor


def call(method, path, body=None):
    headers = {"Authorization": f"Token {sys.argv[2]}", "Content-Type": "application/json"}
    connection = http.client.HTTPConnection("127.0.0.1", int(sys.argv[1]), timeout=30)
    connection.request(method, f"/api/{path}", body and json.dumps(body), headers)
    response = connection.getresponse()
    text = response.read()
    return response.status, json.loads(text) if response.status == 201 else None


def attempt(senders, edit_delay):
    fields = {"first_name": uuid.uuid4().hex, "birth_date": "2020-01-01"}
    path = f"children/{call('POST', 'children/', fields)[1]['slug']}/"
    with ThreadPoolExecutor(senders) as pool:
        deletion = pool.submit(call, "DELETE", path)
        time.sleep(edit_delay)
        edit = pool.submit(call, "PATCH", path, {"birth_date": "2020-02-02"})
    return f"DELETE {deletion.result()[0]}, PATCH {edit.result()[0]}, GET {call('GET', path)[0]}"


for senders in (1, 2):
    results = Counter(attempt(senders, milliseconds / 1000) for milliseconds in range(40))
    print(senders, "senders:", dict(results))
