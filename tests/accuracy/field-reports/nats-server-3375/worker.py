"""Renews a certificate under a lock in a key-value bucket."""

import asyncio
import os
import socket

import nats
from nats.js.errors import KeyWrongLastSequenceError


async def acquire(bucket):
    while True:
        try:
            return await bucket.create("certificate", socket.gethostname().encode())
        except KeyWrongLastSequenceError:
            await asyncio.sleep(0.5)


async def renew_certificate(bucket):
    revision = await acquire(bucket)
    print('{"holds": "certificate"}', flush=True)
    await asyncio.sleep(1)
    print('{"releases": "certificate"}', flush=True)
    await bucket.delete("certificate", last=revision)


async def main():
    hosts = os.environ.get("LOCKSTEP_SERVERS", "nats").split(",")
    client = await nats.connect([f"nats://{host}:4222" for host in hosts])
    bucket = await client.jetstream().create_key_value(bucket="locks", ttl=20)
    while True:
        try:
            await renew_certificate(bucket)
        except nats.errors.Error as error:
            print(error, flush=True)
        await asyncio.sleep(2)


asyncio.run(main())
