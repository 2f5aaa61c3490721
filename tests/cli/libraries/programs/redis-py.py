# Library: redis-py
# Install: debian python3-redis
# Service: redis
# Source:  https://github.com/redis/redis-py
# Claims:  lease
import redis

from worker import change, repeat

client = redis.Redis("redis")


def once() -> None:
    with client.lock("job", timeout=10):
        change()


repeat(once)
