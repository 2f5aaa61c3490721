"""Adds one participant twice to each of 80 new projects: python3 confirm.py PORT

The server must have at least two workers.
"""

import base64
import http.client
import json
import sys
import uuid
from collections import Counter
from concurrent.futures import ThreadPoolExecutor


def call(method, path, project, body=None):
    login = base64.b64encode(f"{project}:secret".encode()).decode()
    headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
    connection = http.client.HTTPConnection("127.0.0.1", int(sys.argv[1]), timeout=30)
    connection.request(method, f"/api/projects{path}", body and json.dumps(body), headers)
    response = connection.getresponse()
    return response.status, json.load(response)


def add_member(project):
    return call("POST", f"/{project}/members", project, {"name": "Maria"})[0]


def attempt(senders):
    project = uuid.uuid4().hex
    fields = {"id": project, "name": "Trip", "password": "secret", "contact_email": "a@example.com"}
    assert call("POST", "", project, fields)[0] == 201
    with ThreadPoolExecutor(senders) as pool:
        statuses = sorted(pool.map(add_member, [project, project]))
    members = call("GET", f"/{project}/members", project)[1]
    return f"statuses {statuses}, {len(members)} participants"


for senders in (1, 2):
    print(senders, "senders:", dict(Counter(attempt(senders) for _ in range(40))))
