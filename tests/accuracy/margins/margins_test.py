#!/usr/bin/python3
"""margins_test.py LOCKSTEP [PROGRAM...]: a pause's margin is 90% to 100% of the true one.

Each program is leases.py with other locks. Its true margin is the least lease that is left at any
position of any hold. Latencies take a few more milliseconds from it.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple


class Lock(NamedTuple):
    store: str
    lease: float
    works: list[float]  # of successive turns
    renewal: float = 0  # the work between two renewals

    def margin(self) -> float:
        return self.lease - min(max(self.works), self.renewal or self.lease)

    def argument(self) -> str:
        return f"{self.store}:{self.lease}:{self.renewal}:{','.join(map(str, self.works))}"


# Each name says where the least lease is left.
PROGRAMS = {
    "shorter-lease": [Lock("redis", 8, [1]), Lock("redis", 3, [1])],
    "longer-lease": [Lock("redis", 4, [0.5]), Lock("redis", 5, [3.5])],
    "slow-turn": [Lock("redis", 4, [0.5, 0.5, 3]), Lock("redis", 3, [0.5])],
    "late-renewal": [Lock("redis", 4, [0.5]), Lock("redis", 4, [3.5], renewal=2.75)],
    "not-renewed": [Lock("redis", 3, [4], renewal=0.5), Lock("redis", 4, [1, 2.5])],
    "third-lock": [
        Lock("redis", 6, [1]),
        Lock("redis", 4, [2], renewal=1),
        Lock("redis", 3.5, [0.5, 2]),
    ],
    "hidden-lease": [Lock("redis", 6, [1]), Lock("file", 3, [1.5])],
    "slow-turn-of-hidden-lease": [Lock("file", 4, [0.5]), Lock("file", 5, [1, 3.5])],
}


def reported_margin(lockstep: str, locks: list[Lock]) -> float | None:
    program = " ".join(["python3 -S -E leases.py", *(lock.argument() for lock in locks)])
    service = "redis" if any(lock.store == "redis" for lock in locks) else "none"
    command = [lockstep, "test", program, "--service", service, "--faults", "pause", "--quick"]
    environment = {**os.environ, "PATH": "/usr/bin:" + os.environ["PATH"]}
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)
        shutil.copy(Path(__file__).with_name("leases.py"), scratch)
        done = subprocess.run(
            [*command, "--json", "-j1"], cwd=scratch, env=environment, capture_output=True
        )
    if not done.stdout:
        sys.exit(f"error: exit code {done.returncode}: {done.stderr.decode()}")
    result = json.loads(done.stdout)
    for finding in result["findings"]:
        if result["status"] == "risk" and finding["id"] == "pause" and finding.get("margin"):
            return finding["margin"]["safe"] / 1e9
    print(f"No margin, but {result['status']}: {result['summary']}")
    return None


def main(lockstep: str, *names: str) -> int:
    doctor = subprocess.run([lockstep, "doctor"], capture_output=True, text=True).stdout
    if "seccomp=" in doctor and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "0") == "0":
        print("skipped: real programs can't run here")
        return 77
    print(f"{'Program':28}{'True':>8}{'Reported':>10}")
    failures = 0
    for name in names or PROGRAMS:
        true = min(lock.margin() for lock in PROGRAMS[name])
        reported = reported_margin(os.path.abspath(lockstep), PROGRAMS[name])
        is_right = reported is not None and 0.9 * true <= reported <= true
        shown = "none" if reported is None else f"{reported:.2f} s"
        print(f"{name:28}{true:6.2f} s{shown:>10}  {'right' if is_right else 'WRONG'}", flush=True)
        failures += not is_right
    return 1 if failures else 0


sys.exit(main(*sys.argv[1:]))
