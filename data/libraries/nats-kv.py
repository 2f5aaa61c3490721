# Library: NATS's key-value store with nats-py
# Install: pypi nats-py==2.17.0
# Service: nats
# Source:  https://docs.nats.io/nats-concepts/jetstream/key-value-store
# Claims:  lease
import asyncio
import os
import threading
from typing import Any

import nats
from nats.js.errors import KeyWrongLastSequenceError

from worker import change, repeat

loop = asyncio.new_event_loop()
threading.Thread(target=loop.run_forever, daemon=True).start()


def call(coroutine: Any) -> Any:
    return asyncio.run_coroutine_threadsafe(coroutine, loop).result()


servers = [f"nats://{host}" for host in os.environ.get("LOCKSTEP_SERVERS", "nats").split(",")]
jetstream = call(nats.connect(servers)).jetstream()
locks = call(jetstream.create_key_value(bucket="locks", ttl=10, replicas=len(servers)))


def once() -> None:
    try:
        revision = call(locks.create("job", b"locked"))
    except KeyWrongLastSequenceError:
        print('{"failed": "job"}', flush=True)
        return
    try:
        change(lambda: call(locks.get("job")).revision == revision, revision)
    finally:
        call(locks.delete("job", last=revision))


repeat(once)
