# Library: lockfile
# Install: debian python3-lockfile
# Service: none
# Source:  https://github.com/openstack-archive/pylockfile
# Claims:  nothing
from lockfile import LockFile

from worker import change, repeat


def once() -> None:
    with LockFile("/dev/shm/shared/job") as lock:
        change(lock.i_am_locking)


repeat(once)
