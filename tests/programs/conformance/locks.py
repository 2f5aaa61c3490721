"""flock(2) and the record locks of fcntl(2)."""
import ctypes
import fcntl
import os
import signal
import struct
import time

from probe import attempt, fork, status_of, wait_until


def lock(file, command, kind, start=0, length=0):
    fcntl.fcntl(file, command, struct.pack("hhqqi4x", kind, 0, start, length, 0))


def mark(name):
    open(name, "w").close()


def probe_an_open_file_description_upgrades_its_own_lock():
    with open("file", "w+") as file:
        return [
            attempt(lock, file, fcntl.F_OFD_SETLKW, kind) for kind in (fcntl.F_RDLCK, fcntl.F_WRLCK)
        ]


def probe_two_descriptions_of_one_process_conflict():
    with open("file", "w+") as one, open("file", "w+") as other:
        lock(one, fcntl.F_OFD_SETLKW, fcntl.F_WRLCK)
        return [
            attempt(lock, other, command, fcntl.F_WRLCK)
            for command in (fcntl.F_OFD_SETLK, fcntl.F_SETLK)
        ]


def waits_for_child(own_lock, childs_lock):
    """Whether a write lock on the whole file is granted only after the child has ended its lock."""

    def child():
        lock(file, fcntl.F_SETLKW, *childs_lock)
        mark("locked")
        time.sleep(0.2)
        mark("released")

    with open("file", "w+") as file:
        lock(file, fcntl.F_SETLKW, *own_lock)
        holder = fork(child)
        wait_until(lambda: os.path.exists("locked"))
        lock(file, fcntl.F_SETLKW, fcntl.F_WRLCK)
        return os.path.exists("released"), status_of(holder)


def probe_an_upgrade_waits_for_the_other_reader():
    return waits_for_child((fcntl.F_RDLCK,), (fcntl.F_RDLCK,))


def probe_a_larger_lock_waits_for_the_other_range():
    return waits_for_child((fcntl.F_WRLCK, 0, 1), (fcntl.F_WRLCK, 5, 1))


def probe_one_of_two_deadlocked_processes_gets_edeadlk():
    def take_both(first, second):
        with open("file", "a") as file:
            lock(file, fcntl.F_SETLKW, fcntl.F_WRLCK, first, 1)
            mark(str(first))
            wait_until(lambda: os.path.exists(str(second)))
            return attempt(lock, file, fcntl.F_SETLKW, fcntl.F_WRLCK, second, 1) is not None

    return sorted(map(status_of, [fork(lambda: take_both(0, 1)), fork(lambda: take_both(1, 0))]))


def probe_closing_any_descriptor_ends_a_process_lock():
    def is_refused():
        return attempt(lock, open("file", "a"), fcntl.F_SETLK, fcntl.F_WRLCK) is not None

    with open("file", "w") as file:
        lock(file, fcntl.F_SETLKW, fcntl.F_WRLCK)
        file.write("written under the lock")
        file.flush()
        before = status_of(fork(is_refused))
        open("file").close()
        return before, status_of(fork(is_refused))


def probe_flock_ends_with_the_last_descriptor():
    holder = open("file", "w")
    fcntl.flock(holder, fcntl.LOCK_EX)
    holder.write("written under the lock")
    holder.flush()
    copy = os.dup(holder.fileno())
    holder.close()
    before = attempt(fcntl.flock, open("file"), fcntl.LOCK_EX | fcntl.LOCK_NB)
    os.close(copy)
    return before, attempt(fcntl.flock, open("file"), fcntl.LOCK_EX | fcntl.LOCK_NB)


def flock_under_signals(interrupts):
    def signal_parent():
        for _ in range(10_000 if interrupts else 5):
            time.sleep(0.02)
            os.kill(os.getppid(), signal.SIGUSR1)
        fcntl.flock(holder, fcntl.LOCK_UN)

    holder, waiter = open("file", "w"), open("file")
    fcntl.flock(holder, fcntl.LOCK_EX)
    signal.signal(signal.SIGUSR1, lambda *_: None)
    signal.siginterrupt(signal.SIGUSR1, interrupts)
    child = fork(signal_parent)
    result = ctypes.CDLL(None, use_errno=True).flock(waiter.fileno(), fcntl.LOCK_EX)
    os.kill(child, signal.SIGKILL)
    status_of(child)
    return result, result and ctypes.get_errno()


def probe_flock_restarts_after_a_signal_with_sa_restart():
    return flock_under_signals(False)


def probe_flock_fails_after_a_signal_without_sa_restart():
    return flock_under_signals(True)
