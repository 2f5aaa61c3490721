# Library: tooz on Redis
# Install: pypi tooz==9.2.0 redis==8.2.1
# Service: redis
# Source:  https://opendev.org/openstack/tooz
# Claims:  renewed lease
import os

from tooz import coordination

from worker import change, repeat

name = os.environ["LOCKSTEP_NODE"].encode()
coordinator = coordination.get_coordinator("redis://redis:6379?lock_timeout=10&timeout=10", name)
coordinator.start(start_heart=True)


def once() -> None:
    lock = coordinator.get_lock(b"job")
    with lock:
        change(lock.is_still_owner)


repeat(once)
