#!/usr/bin/env python3
"""Measures `lockstep check` on one log and on three logs of a million lines each.

Usage: bench/logs.py [BUILD [LINES]]. The hosts take turns on five locks, and one line in three is
not about a lock.
"""
import datetime
import os
import statistics
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
HOSTS = 3
REPEATS = 3


def write_log(path: Path, host: int, lines: int) -> None:
    start = datetime.datetime(2026, 12, 4)
    with path.open("w") as log:
        for hold in range(lines // 3):
            lock = f"orders-{hold % 5}"
            messages = (f"acquired lock {lock}", f"wrote {hold} rows", f"released lock {lock}")
            for step, message in enumerate(messages):
                time = start + datetime.timedelta(milliseconds=(hold * HOSTS + host) * 10 + step)
                stamp = time.isoformat(" ", "milliseconds")
                log.write(f"{stamp} INFO  [worker-{hold % 20}] shop.Jobs - {message}\n")


def check(lockstep: Path, arguments: list[str]) -> tuple[float, int]:
    """Returns the CPU seconds and the peak memory in MB."""
    silence = [(os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)]
    command = [str(lockstep), "check", *arguments]
    process = os.posix_spawn(lockstep, command, os.environ, file_actions=silence)
    _, status, usage = os.wait4(process, 0)
    if status != 0:
        sys.exit(f"{' '.join(command)} did not pass")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss // 1000


def main() -> None:
    lockstep = Path(sys.argv[1] if len(sys.argv) > 1 else ROOT / "build/release") / "lockstep"
    lines = int(sys.argv[2]) if len(sys.argv) > 2 else 1_000_000
    with tempfile.TemporaryDirectory() as directory:
        files = [f"{directory}/app-{host}.log" for host in range(HOSTS)]
        for host, file in enumerate(files):
            write_log(Path(file), host, lines)
        cases = {"one file": files[:1], "three files": files, "three, --json": [*files, "--json"]}
        runs = [{name: check(lockstep, cases[name]) for name in cases} for _ in range(REPEATS)]
    print("| Input | CPU time | Time per line, as a ratio | Memory |\n|---|--:|--:|--:|")
    single = statistics.median(run["one file"][0] for run in runs)
    for name, arguments in cases.items():
        seconds = statistics.median(run[name][0] for run in runs)
        ratio = seconds / min(len(arguments), HOSTS) / single
        print(f"| {name} | {seconds:.2f} s | {ratio:.2f} | {runs[0][name][1]} MB |")


if __name__ == "__main__":
    main()
