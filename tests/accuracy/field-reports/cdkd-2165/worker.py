"""Refreshes a stack's state. This is a reconstruction of the reported design."""

import contextlib
import json
import os
import time
import uuid

import boto3
from botocore.exceptions import BotoCoreError, ClientError

FIXED = os.environ.get("VARIANT") == "right"
LOCK = {"Bucket": "state", "Key": "stack/lock.json"}
LEASE = 30
CONFLICTS = {"PreconditionFailed", "ConditionalRequestConflict", "NoSuchKey"}

s3 = boto3.client("s3")


class StackLock:
    def __init__(self):
        self.owner = str(uuid.uuid4())
        self.etag = None

    def write(self, **condition):
        body = json.dumps({"owner": self.owner, "expires": time.time() + LEASE})
        self.etag = s3.put_object(**LOCK, Body=body, **condition)["ETag"]
        return True

    def take_over(self):
        current = s3.get_object(**LOCK)
        record = json.load(current["Body"])
        available = record["owner"] == self.owner or record["expires"] < time.time()
        return available and self.write(IfMatch=current["ETag"])

    def acquire(self):
        for attempt in (lambda: self.write(IfNoneMatch="*"), self.take_over):
            try:
                return attempt()
            except ClientError as error:
                if error.response["Error"]["Code"] not in CONFLICTS:
                    raise
        return False

    def release(self):
        s3.delete_object(**LOCK, **({"IfMatch": self.etag} if FIXED else {}))


def refresh_state():
    lock = StackLock()
    if not FIXED:
        lock.acquire()
    elif not lock.acquire():
        print("the stack is locked", flush=True)
        return
    print('{"holds": "stack"}', flush=True)
    try:
        time.sleep(1)
        s3.put_object(Bucket="state", Key="stack/state.json", Body=str(time.time()))
    finally:
        print('{"releases": "stack"}', flush=True)
        lock.release()


with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
    s3.create_bucket(Bucket="state")
while True:
    try:
        refresh_state()
    except (BotoCoreError, ClientError) as error:
        print(error, flush=True)
    time.sleep(4)
