# Library: fasteners
# Install: debian python3-fasteners
# Service: none
# Source:  https://github.com/harlowja/fasteners
# Claims:  process
import fasteners

from worker import change, repeat


def once() -> None:
    with fasteners.InterProcessLock("/dev/shm/shared/job.lock"):
        change()


repeat(once)
