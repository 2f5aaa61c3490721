# Library: portalocker's RedisLock
# Install: pypi portalocker==4.5.0 redis==8.2.1
# Service: redis
# Source:  https://github.com/wolph/portalocker
# Claims:  session
from portalocker import RedisLock

from worker import change, lost, repeat


def once() -> None:
    lock = RedisLock(
        "job",
        redis_kwargs={"host": "redis"},
        timeout=600,
        check_interval=0.1,
        unavailable_timeout=10,  # A waiter disconnects a holder that is silent for this long.
        self_check_interval=2.5,  # Without it, a holder does not detect a partition.
        on_lost=lost,
        interrupt_on_lost=False,
        fencing=True,
    )
    with lock:
        change(lambda: not lock.lost, lock.fence_token)


repeat(once)
