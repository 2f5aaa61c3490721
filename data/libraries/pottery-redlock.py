# Library: pottery
# Install: pypi pottery==3.0.1 redis==8.2.1
# Service: redis
# Source:  https://github.com/brainix/pottery
# Claims:  lease
from pottery import Redlock
from redis import Redis

from worker import change, repeat

lock = Redlock(key="job", masters={Redis("redis")}, auto_release_time=10)


def once() -> None:
    with lock:
        change(lock.locked)


repeat(once)
