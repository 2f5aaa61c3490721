#!/usr/bin/env python3
"""Measures the CPU time of one run of etcd and of Redis with Sentinels, for 3, 5 and 9 nodes.

Usage: bench/clusters.py [BUILD]. It needs etcd-server, redis-server and python3-redis.
"""
import json
import resource
import subprocess
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
CLUSTERS = {"etcd": "./etcd_worker.py", "redis-sentinel": "./sentinel_worker.py"}
SIZES = (3, 5, 9)
MORE_RUNS = 3


def sweep(lockstep: Path, worker: str, service: str, runs: int) -> tuple[float, Any]:
    """Returns the CPU seconds and the summary of a sweep of 10 s runs without faults."""
    command = [str(lockstep), "sweep", worker, "--service", service, "--faults", "none"]
    command += ["--duration", "10s", "--runs", str(runs), "-j1", "--json"]
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=ROOT / "examples/clusters", capture_output=True, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return seconds, json.loads(done.stdout)


def main() -> None:
    lockstep = Path(sys.argv[1] if len(sys.argv) > 1 else ROOT / "build/release").resolve()
    print("| Cluster | Nodes | CPU time per run | Ratio | Events per run |\n|---|--:|--:|--:|--:|")
    for name, worker in CLUSTERS.items():
        smallest = 0.0
        for size in SIZES:
            # A sweep repeats its first run to check determinism, so only further runs are counted.
            first, _ = sweep(lockstep / "lockstep", worker, f"{name}:{size}", 1)
            total, summary = sweep(lockstep / "lockstep", worker, f"{name}:{size}", 1 + MORE_RUNS)
            cost = (total - first) / MORE_RUNS
            smallest = smallest or cost
            events = summary["events"] // summary["runs"]
            print(f"| {name} | {size} | {cost:.1f} s | {cost / smallest:.1f} | {events:,} |")


if __name__ == "__main__":
    main()
