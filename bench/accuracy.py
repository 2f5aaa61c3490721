#!/usr/bin/env python3
"""Scores `lockstep test` on programs whose right status is known.

A file of cases has one [[case]] table for each program: its name, its directory, the arguments of
`lockstep test`, and the accepted statuses. It may add an environment and a command to prepare it.
"""

import argparse
import json
import os
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

PROJECT = Path(__file__).resolve().parent.parent
Json = dict[str, Any]


@dataclass
class Score:
    name: str
    accepted: list[str]
    status: str
    ids: list[str]
    cpu_seconds: float
    seconds_to_bug: float | None
    trials: int
    found_at_random: bool | None = None

    @property
    def is_wrong_program(self) -> bool:
        return "bug" in self.accepted and "pass" not in self.accepted

    @property
    def verdict(self) -> str:
        if self.status in self.accepted:
            return "right"
        if self.status in ("pass", "bug"):
            return f"FALSE {self.status.upper()}"
        return "UNKNOWN" if self.status == "unknown" else "OTHER"


def cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run(command: list[str], case: Json, directory: Path) -> subprocess.CompletedProcess[str]:
    path = "/usr/bin:" + os.environ["PATH"]  # The cases use Debian's interpreters and libraries.
    environment = {**os.environ, "PATH": path, **case.get("environment", {})}
    return subprocess.run(
        command, cwd=directory, env=environment, capture_output=True, text=True, check=False
    )


def random_faults_find_it(lockstep: str, case: Json, directory: Path, seconds: float) -> bool:
    """Any violation counts, even one that `test` would call a risk."""
    arguments = case["arguments"]
    target = [] if arguments and not arguments[0].startswith("-") else ["lockstep.toml"]
    sweep = [lockstep, "sweep", *target, *arguments, "--faults", "gc-pause,crash,connection-reset"]
    sweep += ["--fault-every", "1s", "--fail-fast", "--no-shrink", "-j1", "-q"]
    return run([*sweep, "--budget", f"{round(seconds * 1000)}ms"], case, directory).returncode == 1


def score(case: Json, directory: Path, options: argparse.Namespace) -> Score:
    if "prepare" in case:
        prepared = run(["sh", "-c", case["prepare"]], case, directory)
        if prepared.returncode != 0:
            sys.exit(f"{case['name']} cannot be prepared: {prepared.stderr}")
    before = cpu_seconds_of_children()
    command = [options.lockstep, "test", *case["arguments"], "--json", *options.with_.split()]
    done = run(command, case, directory)
    used = cpu_seconds_of_children() - before
    if not done.stdout:
        sys.exit(f"{case['name']} gave no result: {done.stderr}")
    if options.save:
        (options.save / (case["name"].replace("/", "-") + ".json")).write_text(done.stdout)
    result = json.loads(done.stdout)
    findings = [one for one in result["findings"] if one["kind"] != "note"]
    times = [one["found_after_cpu_ms"] / 1000 for one in findings if one["kind"] == "bug"]
    one = Score(
        case["name"],
        case["accepted"],
        result["status"],
        [finding["id"] for finding in findings],
        used,
        min(times, default=None),
        result["coverage"]["made_trials"],
    )
    if one.is_wrong_program and not options.no_random:
        seconds = one.seconds_to_bug or used
        one.found_at_random = random_faults_find_it(options.lockstep, case, directory, seconds)
    return one


def print_row(one: Score) -> None:
    to_bug = "" if one.seconds_to_bug is None else f"{one.seconds_to_bug:.1f}"
    at_random = {None: "", True: "found", False: "missed"}[one.found_at_random]
    print(
        f"{one.name:46} {one.status:8}{one.verdict:11}{to_bug:>7}{one.cpu_seconds:7.0f}"
        f"{one.trials:7} {at_random:7}{' '.join(one.ids)}",
        flush=True,
    )


def print_summary(scores: list[Score]) -> None:
    wrong = [one for one in scores if one.is_wrong_program]
    times = [one.seconds_to_bug for one in wrong if one.seconds_to_bug is not None]
    print(f"\nBugs found: {sum(one.verdict == 'right' for one in wrong)} of {len(wrong)}")
    if any(one.found_at_random is not None for one in wrong):
        found = sum(bool(one.found_at_random) for one in wrong)
        print(f"Found by random faults in the same CPU time: {found} of {len(wrong)}")
    for verdict in ("FALSE PASS", "FALSE BUG", "UNKNOWN", "OTHER"):
        print(f"{verdict}: {sum(one.verdict == verdict for one in scores)} of {len(scores)}")
    if times:
        print(f"Median CPU time to a bug: {statistics.median(times):.1f} s")
    passed = [one for one in scores if one.status == "pass"]
    if passed:
        rate = sum(one.trials for one in passed) / sum(one.cpu_seconds for one in passed)
        print(f"Trials per CPU second in the tests that passed: {rate:.1f}")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lockstep", type=Path, help="the program to score")
    parser.add_argument("files", nargs="*", type=Path, help="by default, those in tests/accuracy")
    parser.add_argument("--only", nargs="+", default=[""], help="parts of the names of cases")
    parser.add_argument("--with", dest="with_", default="--runs 1", help="options of the test")
    parser.add_argument("--no-random", action="store_true", help="do not try random faults")
    parser.add_argument("--save", type=Path, help="an existing directory for the JSON results")
    options = parser.parse_args()
    options.lockstep = str(options.lockstep.resolve())
    return options


def main() -> int:
    options = parse_arguments()
    print(f"{'Case':46} {'Status':19}{'To bug':>7}{'CPU s':>7}{'Trials':>7} Random Findings")
    scores = []
    for file in options.files or sorted(PROJECT.glob("tests/accuracy/*/cases.toml")):
        for case in tomllib.loads(file.read_text())["case"]:
            if not any(part in case["name"] for part in options.only):
                continue
            directory = file.parent / case["directory"]
            with tempfile.TemporaryDirectory() as scratch:
                if "prepare" in case:
                    Path(scratch).chmod(0o755)
                    directory = shutil.copytree(directory, Path(scratch) / "case")
                scores.append(score(case, directory, options))
            print_row(scores[-1])
    print_summary(scores)
    return int(any(one.verdict.startswith("FALSE") for one in scores))


if __name__ == "__main__":
    sys.exit(main())
