"""Publishes a branch's bundle under the lock that a push uses."""

import contextlib
import time

import boto3
from botocore.exceptions import BotoCoreError, ClientError
from git_remote_s3 import S3Remote, UriScheme

BUCKET = "repositories"
REF = "refs/heads/main"

s3 = boto3.client("s3")
with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
    s3.create_bucket(Bucket=BUCKET)
remote = S3Remote(UriScheme.S3, None, BUCKET, "site")


def push():
    lock = remote.acquire_lock(REF)
    print('{"holds": "main"}', flush=True)
    try:
        time.sleep(1)
        s3.put_object(Bucket=BUCKET, Key=f"site/{REF}/latest.bundle", Body=str(time.time()))
    finally:
        print('{"releases": "main"}', flush=True)
        remote.release_lock(REF, lock)


while True:
    try:
        push()
    except (BotoCoreError, ClientError) as error:
        print(error, flush=True)
    time.sleep(4)
