# Library: filelock
# Install: pypi filelock==4.7.0
# Service: none
# Source:  https://github.com/tox-dev/filelock
# Claims:  process
from filelock import FileLock

from worker import change, repeat


def once() -> None:
    with FileLock("/dev/shm/shared/job.lock"):
        change()


repeat(once)
