"""Exports a customer's data."""

import contextlib
import os
import time
from datetime import timedelta

import boto3
from python_dynamodb_lock.python_dynamodb_lock import DynamoDBLockClient, DynamoDBLockError

WAIT = None if os.environ.get("VARIANT") == "right" else timedelta(seconds=10)

dynamodb = boto3.resource("dynamodb")
with contextlib.suppress(dynamodb.meta.client.exceptions.ResourceInUseException):
    DynamoDBLockClient.create_dynamodb_table(dynamodb.meta.client)
locks = DynamoDBLockClient(dynamodb, expiry_period=timedelta(seconds=60))


def export():
    with locks.acquire_lock("export", retry_period=timedelta(seconds=1), retry_timeout=WAIT):
        print('{"holds": "export"}', flush=True)
        time.sleep(1)
        print('{"releases": "export"}', flush=True)


while True:
    try:
        export()
    except DynamoDBLockError as error:
        print(error, flush=True)
    time.sleep(4)
