# Library: portalocker's RedisLock
# Install: debian python3-portalocker python3-redis
# Service: redis
# Source:  https://github.com/wolph/portalocker
# Claims:  connection
# Known:   https://github.com/wolph/portalocker/issues/139
from portalocker import RedisLock

from worker import change, repeat


def once() -> None:
    with RedisLock("job", redis_kwargs={"host": "redis"}, timeout=600, check_interval=0.1):
        change()


repeat(once)
