"""Saves a model's checkpoints to S3. This is a reconstruction of the reported design."""

import contextlib
import os
import signal
import time
import uuid

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

FIXED = os.environ.get("VARIANT") == "right"
BUCKET = "models"
LOCK = {"Bucket": BUCKET, "Key": "model/.lock"}

s3 = boto3.client("s3", config=Config(connect_timeout=5, read_timeout=5))
stop = []


def retry(step, *arguments):
    while True:
        try:
            return step(*arguments)
        except (BotoCoreError, ClientError) as error:
            print(error, flush=True)
            time.sleep(1)


def create_bucket():
    with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
        s3.create_bucket(Bucket=BUCKET)


def own_lock_etag(owner):
    try:
        lock = s3.get_object(**LOCK)
    except s3.exceptions.NoSuchKey:
        return None
    return lock["ETag"] if lock["Body"].read() == owner else None


def try_lock(owner):
    try:
        s3.put_object(**LOCK, Body=owner, IfNoneMatch="*")
    except ClientError as error:
        if error.response["Error"]["Code"] != "PreconditionFailed":
            raise
        return own_lock_etag(owner) is not None
    return True


def unlock(owner):
    if etag := own_lock_etag(owner):
        s3.delete_object(**LOCK, IfMatch=etag)


def upload_checkpoint():
    time.sleep(1)
    s3.put_object(Bucket=BUCKET, Key="model/checkpoint", Body=str(time.time()))


def save_checkpoint():
    owner = uuid.uuid4().hex.encode()
    while not retry(try_lock, owner):
        time.sleep(2)
        if stop:
            return
    print('{"holds": "model"}', flush=True)
    retry(upload_checkpoint)
    print('{"releases": "model"}', flush=True)
    retry(unlock, owner)


if FIXED:
    signal.signal(signal.SIGTERM, lambda number, _: stop.append(number))
retry(create_bucket)
while not stop:
    save_checkpoint()
    if not stop:
        time.sleep(4)
