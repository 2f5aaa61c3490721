# Library: redis-py
# Install: pypi redis==8.2.1
# Service: redis
# Source:  https://github.com/redis/redis-py
# Claims:  lease
import redis

from worker import change, repeat

client = redis.Redis("redis")


def once() -> None:
    with client.lock("job", timeout=10) as lock:
        change(lock.owned)


repeat(once)
