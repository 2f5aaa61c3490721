"""Runs one probe and prints what it saw: probe.py MODULE NAME.

A probe is a function named probe_*. Its result must be the same in every run on Linux, so it must
not depend on how long anything takes. conformance_test.cpp compares Linux with Lockstep.
"""
import errno
import importlib
import os
import sys
import tempfile
import time


def attempt(call, *arguments):
    """The result of the call, or the name of its errno."""
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def fork(work):
    """Runs `work` in a child process, whose exit status is its result."""
    child = os.fork()
    if child == 0:
        os._exit(work() or 0)
    return child


def status_of(child):
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


def wait_until(condition):
    while not condition():
        time.sleep(0.01)


if __name__ == "__main__":
    probe = getattr(importlib.import_module(sys.argv[1]), "probe_" + sys.argv[2])
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:
        os.chdir(directory)
        print(repr(probe()))
