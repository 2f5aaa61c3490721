# Library: tooz on Redis
# Install: debian python3-tooz python3-redis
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
    with coordinator.get_lock("job"):
        change()


repeat(once)
