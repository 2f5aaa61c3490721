#!/usr/bin/python3
"""matrix_agreement_test.py LOCKSTEP [LOCK...]: compares `test --quick` with `matrix`, by fault.

The long tests take the whole catalog. matrix_differences.toml has the accepted differences.
"""
import json
import os
import subprocess
import sys
import tomllib
from pathlib import Path

SAMPLE = ["redis-setpx", "etcd-mutex", "pg-session", "sem-zset-lua", "redis-setnx-expire"]
SAME_NAME = ["contention", "long-work", "pause", "client-crash", "server-restart", "state-loss",
             "failover", "client-clock-jump", "partition", "message-delay", "packet-loss",
             "late-reply", "delayed-write"]
FAULTS = {**{name: name for name in SAME_NAME}, "one-way-partition": "partition",
          "server-clock-forward": "server-clock-jump", "server-clock-back": "server-clock-jump",
          "small-drift": "clock-drift", "large-drift": "clock-drift"}


def lockstep(*arguments):
    return subprocess.run([sys.argv[1], *arguments], capture_output=True, text=True).stdout


def fails_without(fault, results):
    """The matrix makes no control runs, and two of its faults come with others."""
    others = {"partition": ["long-work"], "clock-drift": ["long-work", "partition"]}
    loads = ["contention", *others.get(fault, [])]
    return any(results.get(load, {"kind": "pass"})["kind"] != "pass" for load in loads)


def differences_of(lock):
    """A quick test ends at a bug, so only the faults that it has reached are compared."""
    test = json.loads(lockstep("test", lock, "--quick", "--json", "-j1"))
    results = {result["fault"]: result for result in test["results"]}
    columns = [name for name, fault in FAULTS.items()
               if test["status"] != "bug" or (fault in results and len(results) > 3)]
    if not columns:
        columns = ["contention", "long-work"]
    matrix = lockstep("matrix", "-l", lock, "-f", ",".join(columns), "-n2", "--json", "-j1")
    failing = {FAULTS[cell["fault"]] for cell in json.loads(matrix)["rows"]
               if set(cell["observed"]) & set("VvbL")}
    for fault in sorted({FAULTS[name] for name in columns}):
        result = results.get(fault, {"kind": "pass"})
        if fault in failing and result["kind"] == "pass" and not fails_without(fault, results):
            yield f"{lock} {fault} matrix"
        elif fault not in failing and result["kind"] == "risk" and result["id"] == fault:
            yield f"{lock} {fault} test"


def main():
    locks = sys.argv[2:] or SAMPLE
    if "LOCKSTEP_LONG_TESTS" in os.environ:
        files = sorted((Path(__file__).parents[3] / "data/verdicts").glob("*.toml"))
        locks = [lock for file in files for lock in tomllib.loads(file.read_text())]
    table = tomllib.loads(Path(__file__).with_name("matrix_differences.toml").read_text())
    known = {f"{lock} {one['fault']} {one['fails_in']}"
             for one in table["difference"] for lock in one["locks"] if lock in locks}
    found = {difference for lock in locks for difference in differences_of(lock)}
    for difference in sorted(found ^ known):
        print("new:" if difference in found else "gone:", difference)
    print(f"{len(locks)} locks have {len(found)} differences.")
    return found != known


if __name__ == "__main__":
    sys.exit(main())
