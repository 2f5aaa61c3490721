#!/usr/bin/python3
"""Uses the lock of redis-py on the primary that the Sentinels name."""

from redis.exceptions import RedisError
from redis.sentinel import Sentinel

from counter import SERVERS, forever, increment

sentinels = Sentinel([(server, 26379) for server in SERVERS], socket_timeout=1)
primary = sentinels.master_for("mymaster", socket_timeout=1)


def turn() -> None:
    with primary.lock("job", timeout=10):
        increment(6)


forever(turn, (RedisError,))
