#!/usr/bin/env python3
"""Compares incremental and whole searches after an edit that introduces a race.

It tests the right twin of a generated application, and replaces its guard with the wrong one in the
source. The exit code is 1 unless both searches then give the same status and the same races.
"""

import argparse
import json
import os
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from accuracy import CORPUS, copy_program, cpu_seconds_of_children, prepare, run
from accuracy_cases import read_cases
from accuracy_scores import Json
from races import races_in


def test(lockstep: str, case: Json, directory: Path, *arguments: str) -> Json:
    before = cpu_seconds_of_children()
    command = [lockstep, "test", "--findings", "none", "--json", "-j1", *arguments]
    result = json.loads(run(command, case, directory).stdout)
    return {
        "answer": [result["status"], *races_in(result)],
        "skipped": result["coverage"].get("unchanged_overlaps", 0),
        "cpu_seconds": cpu_seconds_of_children() - before,
    }


def guard_of(case: Json) -> str:
    return str(case["name"].split("/")[1])


def measure(options: argparse.Namespace, twins: tuple[Json, Json]) -> Json:
    wrong, right = twins
    saved = options.save and options.save / (wrong["name"].replace("/", "-") + ".json")
    if saved and saved.exists():
        return dict(json.loads(saved.read_text()))
    lockstep = str(options.lockstep.resolve())
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)
        copy = Path(scratch) / "case"
        copy_program(right, copy)
        prepare(right, copy, lockstep)
        results = {"before": test(lockstep, right, copy)}
        with (copy / "guards.py").open("a") as source:
            source.write(f"RIGHT[{guard_of(right)!r}] = WRONG[{guard_of(wrong)!r}]\n")
        prepare(right, copy, lockstep)
        results["incremental"] = test(lockstep, right, copy, "--incremental")
        results["whole"] = test(lockstep, right, copy)
    if saved:
        saved.write_text(json.dumps(results, indent=2))
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("lockstep", type=Path)
    add("--edits", type=int, default=40, help="spread evenly over the corpus")
    add("--save", type=Path, metavar="DIR", help="keep the results there, and continue from them")
    add("-j", "--jobs", type=int, default=len(os.sched_getaffinity(0)), help="edits at a time")
    options = parser.parse_args()
    if options.save:
        options.save.mkdir(parents=True, exist_ok=True)
    cases = read_cases([CORPUS / "applications/cases.py"])
    pairs = list(zip(cases[::2], cases[1::2], strict=True))
    chosen = [pairs[i * len(pairs) // options.edits] for i in range(options.edits)]
    agreements = 0
    seconds = {"incremental": 0.0, "whole": 0.0}
    with ProcessPoolExecutor(options.jobs) as pool:
        for (wrong, _), found in zip(chosen, pool.map(partial(measure, options), chosen)):
            before, incremental, whole = found["before"], found["incremental"], found["whole"]
            is_edit = before["answer"] == ["pass"] and whole["answer"][0] in ("bug", "risk")
            agrees = is_edit and incremental["answer"] == whole["answer"]
            agreements += agrees
            for way in seconds:
                seconds[way] += found[way]["cpu_seconds"]
            remark = "agrees" if agrees else f"DIFFERS: {found}"
            print(f"{wrong['name']:76}{incremental['skipped']:3} skipped  {remark}", flush=True)
    print(f"The searches agreed on {agreements} of {len(chosen)} edits.")
    print("CPU seconds: {incremental:.0f} incremental, {whole:.0f} whole".format(**seconds))
    return 0 if agreements == len(chosen) else 1


if __name__ == "__main__":
    sys.exit(main())
