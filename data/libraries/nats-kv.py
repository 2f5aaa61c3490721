# Library: NATS's key-value store with nats-py
# Install: pypi nats-py==2.17.0
# Service: nats
# Source:  https://docs.nats.io/nats-concepts/jetstream/key-value-store
# Claims:  lease
import asyncio
import os

import nats
from nats.js.errors import KeyWrongLastSequenceError

from worker import change, repeat

loop = asyncio.new_event_loop()
servers = [f"nats://{host}" for host in os.environ.get("LOCKSTEP_SERVERS", "nats").split(",")]
client = loop.run_until_complete(nats.connect(servers))
locks = loop.run_until_complete(
    client.jetstream().create_key_value(bucket="locks", ttl=10, replicas=len(servers)))


async def once() -> None:
    try:
        revision = await locks.create("job", b"locked")
    except KeyWrongLastSequenceError:
        print('{"failed": "job"}', flush=True)
        return

    def is_held() -> object:
        entry = asyncio.run_coroutine_threadsafe(locks.get("job"), loop).result()
        return entry.revision == revision

    try:
        await asyncio.to_thread(change, is_held, revision)
    finally:
        await locks.delete("job", last=revision)


repeat(lambda: loop.run_until_complete(once()))
