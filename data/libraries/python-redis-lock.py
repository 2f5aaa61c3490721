# Library: python-redis-lock
# Install: pypi python-redis-lock==4.0.1 redis==8.2.1
# Service: redis
# Source:  https://github.com/ionelmc/python-redis-lock
# Claims:  renewed lease
# Report:  python-redis-lock 4.0.1
import redis_lock
from redis import Redis

from worker import change, repeat

# A waiter blocks in BLPOP for one lease, which is longer than redis-py 8's default timeout.
client = Redis("redis", socket_timeout=15)


def once() -> None:
    with redis_lock.Lock(client, "job", expire=10, auto_renewal=True) as lock:
        change(lambda: lock.get_owner_id() == lock.id)


repeat(once)
