#!/usr/bin/python3
"""Measures the CPU time, the wall time and the peak memory of complete tests."""
import argparse
import ctypes
import itertools
import os
import shlex
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from process_tree import mebibytes_of

PR_SET_CHILD_SUBREAPER = 36


def measure(command: list[str], directory: Path) -> str:
    cpu, wall, peak = sum(os.times()[2:4]), time.monotonic(), 0.0
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(command, cwd=directory, stdout=output) as test:
            while test.returncode is None:
                peak = max(peak, mebibytes_of(test.pid))
                with suppress(subprocess.TimeoutExpired):
                    test.wait(0.5)
        wall = time.monotonic() - wall
        with suppress(ChildProcessError):
            while True:
                os.wait()
        output.seek(0)
        result = (output.read().splitlines() or [f"exit {test.returncode}"])[-1]
    return f"{sum(os.times()[2:4]) - cpu:.1f} s | {wall:.1f} s | {peak:.0f} MiB | {result}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directories", nargs="+", type=Path,
                        help="each may have a file `cmd` with arguments for `lockstep test`")
    parser.add_argument("-b", "--binary", action="append", type=Path, required=True)
    parser.add_argument("-j", "--workers", action="append", help="repeatable [default: 1]")
    parser.add_argument("--no-warm-up", action="store_true",
                        help="skip the dry run that fills the cache")
    options = parser.parse_args()
    # The time of a process that outlives Lockstep must count too.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    print("| Test | Binary | Workers | CPU | Wall | Peak memory | Result |\n" + "|---" * 7 + "|")
    for directory, binary in itertools.product(options.directories, options.binary):
        arguments = (directory / "cmd").read_text() if (directory / "cmd").exists() else ""
        command = [str(binary.resolve()), "test", *shlex.split(arguments), "--findings", "none"]
        if not options.no_warm_up:
            measure([*command, "--dry-run"], directory)
        for workers in options.workers or ["1"]:
            figures = measure([*command, "-j", workers], directory)
            print(f"| {directory.resolve().name} | {binary} | {workers} | {figures} |", flush=True)


if __name__ == "__main__":
    main()
