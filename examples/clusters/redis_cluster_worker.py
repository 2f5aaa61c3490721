#!/usr/bin/python3
"""Uses the lock of redis-py on a Redis Cluster."""

import logging

from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import RedisClusterException, RedisError

from counter import SERVERS, forever, increment

logging.disable(logging.ERROR)  # redis-py logs a traceback for each failed connection


def turn() -> None:
    nodes = [ClusterNode(server, 6379) for server in SERVERS]
    cluster = RedisCluster(startup_nodes=nodes, socket_timeout=0.5, socket_connect_timeout=0.5)
    lock = cluster.lock("job", timeout=10)
    if lock.acquire(blocking_timeout=1):
        increment(8)
        lock.release()


forever(turn, (RedisError, RedisClusterException))
