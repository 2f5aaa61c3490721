#!/usr/bin/env python3
"""Prints the simulator's benchmarks as a Markdown table. Usage: bench/simulator.py BUILD"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path

SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1.0}
RUNS = {"minimal_scenario": "the smallest checkable run", "redlock_run": "a short Redlock run"}


def main() -> None:
    with tempfile.NamedTemporaryFile() as output:
        subprocess.run([Path(sys.argv[1]) / "lockstep_bench", f"--benchmark_out={output.name}",
                        f"--benchmark_filter=^(ping_pong|bare_loop|simgrid|{'|'.join(RUNS)})"],
                       capture_output=True, check=True)
        results = {one["name"]: one for one in json.load(output)["benchmarks"]}

    def millions(name: str) -> float:
        return float(results[name]["items_per_second"]) / 1e6

    print("| Pairs of nodes | Million messages per second | With SimGrid | Ratio |")
    print("|--:|--:|--:|--:|")
    for pairs in 1, 64, 1000:
        own, other = millions(f"ping_pong/{pairs}"), millions(f"simgrid/{pairs}")
        print(f"| {pairs:,} | {own:.1f} | {other:.2f} | {own / other:.0f} |")
    print(f"\nThe bare loop, which is the upper bound, reaches {millions('bare_loop/64'):.0f} "
          "million with 64 coroutines.\n")
    print("| Run | CPU time | Events |\n|---|--:|--:|")
    for name, title in RUNS.items():
        result = results[name]
        milliseconds = result["cpu_time"] * SECONDS[result["time_unit"]] * 1e3
        print(f"| {title} | {milliseconds:.2f} ms | {result['events']:.0f} |")


if __name__ == "__main__":
    main()
