# Library: diskcache
# Install: pypi diskcache==5.6.4
# Service: none
# Source:  https://github.com/grantjenks/python-diskcache
# Claims:  nothing
from diskcache import Cache, Lock

from worker import change, repeat

cache = Cache("/dev/shm/shared/cache")


def once() -> None:
    with Lock(cache, "job"):
        change()


repeat(once)
