# Library: flufl.lock
# Install: debian python3-flufl.lock
# Service: none
# Source:  https://gitlab.com/warsaw/flufl.lock
# Claims:  lease
from flufl.lock import Lock

from worker import change, repeat


def once() -> None:
    with Lock("/dev/shm/shared/job.lock", lifetime=10):
        change()


repeat(once)
