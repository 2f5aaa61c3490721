"""Serves DynamoDB or S3 with moto, and adds what a lock relies on and moto's own server lacks.

- Requests are atomic. moto checks a condition and writes in two steps.
- A write is on the disk before its reply, so it survives a restart.
- Connections stay open between requests.

Usage: aws_emulator.py SERVICE PORT [BUCKET...], in the directory for its data.
"""

import datetime
import http.server
import importlib
import os
import pickle
import sys
import threading
import time
from typing import Any, NamedTuple

from moto.moto_api._internal import mock_random
from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
from werkzeug.test import Client

DYNAMODB_READS = ("Get", "BatchGet", "TransactGet", "Query", "Scan", "Describe", "List")


class Request(NamedTuple):
    method: str
    target: str
    headers: list[tuple[str, str]]
    body: bytes
    time: float

    def may_write(self) -> bool:
        headers = dict((key.lower(), value) for key, value in self.headers)
        operation = headers.get("x-amz-target", "").partition(".")[2]
        return self.method not in ("GET", "HEAD") and not operation.startswith(DYNAMODB_READS)


class Store:
    """moto keeps its data in memory, so a start repeats the journal's writes."""

    def __init__(self, service: str) -> None:
        application = DomainDispatcherApplication(create_backend_app)
        application.app_instances[service] = create_backend_app(service)
        self.client = Client(application, use_cookies=False)
        self.lock = threading.Lock()
        self.writes = 0
        self.now = 0.0
        # A repeated write must produce the same time, version and upload ID.
        os.urandom = mock_random.randbytes
        setattr(importlib.import_module(f"moto.{service}.models"), "utcnow", self.utcnow)
        self.journal = os.open("journal", os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_SYNC)
        os.fsync(os.open(".", os.O_RDONLY))
        self.recover()

    def utcnow(self) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.now, datetime.timezone.utc).replace(tzinfo=None)

    def recover(self) -> None:
        with open("journal", "rb") as journal:
            while True:
                end = journal.tell()
                try:
                    request = Request(*pickle.load(journal))
                except (EOFError, pickle.UnpicklingError):
                    return os.ftruncate(self.journal, end)  # A torn write got no reply.
                self.execute(request)
                self.writes += 1

    def execute(self, request: Request) -> Any:
        mock_random.seed(self.writes)
        self.now = request.time
        return self.client.open(request.target, method=request.method, headers=request.headers,
                                data=request.body, buffered=True)

    def serve(self, request: Request) -> Any:
        with self.lock:
            response = self.execute(request)
            if request.may_write() and response.status_code < 300:
                entry = pickle.dumps(tuple(request))
                try:
                    while entry:
                        entry = entry[os.write(self.journal, entry):]
                except OSError as error:  # No client may see a write that a restart would undo.
                    print(f"error: the journal cannot be written: {error}", file=sys.stderr)
                    os._exit(1)
                self.writes += 1
            return response


class Connection(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    store: Store

    def read_exactly(self, size: int) -> bytes:
        data = self.rfile.read(size)
        if len(data) < size:
            raise ConnectionError("the request is incomplete")
        return data

    def read_body(self) -> bytes:
        if self.headers.get("Transfer-Encoding", "").lower() != "chunked":
            return self.read_exactly(int(self.headers.get("Content-Length", 0)))
        body = b""
        while size := int(self.rfile.readline().partition(b";")[0], 16):
            body += self.read_exactly(size + 2)[:-2]
        while self.rfile.readline().strip():
            pass  # trailers
        return body

    def answer(self) -> None:
        headers = [one for one in self.headers.items() if one[0].lower() != "transfer-encoding"]
        body = self.read_body()
        response = self.store.serve(Request(self.command, self.path, headers, body, time.time()))
        content = response.get_data()
        if self.command != "HEAD":
            response.headers["Content-Length"] = str(len(content))
        response.headers["Date"] = self.date_time_string()
        head = "".join(f"{key}: {value}\r\n" for key, value in response.headers)
        self.wfile.write(f"HTTP/1.1 {response.status}\r\n{head}\r\n".encode("latin-1") + content)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = answer


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


def main() -> None:
    service, port, *buckets = sys.argv[1:]
    if buckets and service != "s3":
        sys.exit(f"error: {service} takes no args. Create its tables with `prepare`")
    Connection.store = Store(service)
    for bucket in buckets:
        response = Connection.store.serve(Request("PUT", "/" + bucket, [], b"", time.time()))
        if response.status_code >= 300:
            sys.exit(f"error: the bucket {bucket} cannot be created: {response.text}")
    Server(("", int(port)), Connection).serve_forever()


main()
