# Library: fasteners
# Install: pypi fasteners==0.20
# Service: none
# Source:  https://github.com/harlowja/fasteners
# Claims:  process
import fasteners

from worker import change, repeat


def once() -> None:
    with fasteners.InterProcessLock("/dev/shm/shared/job.lock"):
        change()


repeat(once)
