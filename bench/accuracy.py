#!/usr/bin/env python3
"""Scores `lockstep test` on programs whose right status and cause are known.

tests/accuracy/README.md describes the cases. The exit code is 1 if a result is neither right nor an
expected failure, or if an expected failure is gone.
"""

import argparse
import hashlib
import json
import os
import resource
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import tomllib
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from accuracy_cases import read_cases
from accuracy_page import table_of, table_of_applications, write_table
from accuracy_scores import (
    Grade,
    Json,
    Score,
    application_counts_of,
    counts_of,
    grade,
    is_wrong_program,
    seconds_to_bug,
    shows_function,
    summary_of,
)

CORPUS = Path(__file__).resolve().parent.parent / "tests/accuracy"
PAGE = Path(__file__).with_name("README.md")
KNOWN, LOCKS, APPLICATIONS = "Known cases", "Generated locks", "Generated applications"
ALGORITHMS = "Generated algorithms"
# The groups by their directories.
GENERATED = {"generated": LOCKS, "applications": APPLICATIONS, "algorithms": ALGORITHMS}
HIDDEN_RACES = "Programs written to get a false PASS"
OWN_ALGORITHMS = "Algorithms of the rounds at first sight"
FIELD_REPORTS = "Public lock bugs of the rounds at first sight"
WRITTEN = {
    "hidden-races": HIDDEN_RACES,
    "own-algorithms": OWN_ALGORITHMS,
    "more-algorithms": OWN_ALGORITHMS,
    "further-algorithms": OWN_ALGORITHMS,
    "field-reports": FIELD_REPORTS,
    "more-field-reports": FIELD_REPORTS,
    "further-field-reports": FIELD_REPORTS,
}


class NoResult(Exception):
    pass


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
    sweep = [lockstep, "sweep", *target, *arguments,
             "--faults", "pause,client-crash,server-restart,connection-reset"]
    sweep += ["--fault-every", "1s", "--fail-fast", "--no-shrink", "-j1", "-q"]
    return run([*sweep, "--budget", f"{round(seconds * 1000)}ms"], case, directory).returncode == 1


def arguments_of(case: Json, options: argparse.Namespace) -> list[str]:
    narrowing = case["sample"] if options.sample else []
    is_whole = group_of(case) in (ALGORITHMS, OWN_ALGORITHMS) and not options.sample
    usual = "" if is_whole else "--quick"
    further = shlex.split(usual if options.with_ is None else options.with_)
    return [*case["arguments"], *narrowing, *further, "--json", "-j1"]


def prepare(case: Json, directory: Path, lockstep: str) -> None:
    if "prepare" in case:
        done = run(["env", f"LOCKSTEP={lockstep}", "sh", "-c", case["prepare"]], case, directory)
        if done.returncode != 0:
            raise NoResult(f"`{case['prepare']}` failed: {done.stdout}{done.stderr}")


def measure(case: Json, directory: Path, options: argparse.Namespace) -> Json:
    """Returns the test's JSON result, with the measurements as additional fields."""
    prepare(case, directory, options.lockstep)
    before = cpu_seconds_of_children()
    done = run([options.lockstep, "test", *arguments_of(case, options)], case, directory)
    if done.returncode not in (0, 1, 2, 3) or not done.stdout:
        raise NoResult(f"exit code {done.returncode}: {done.stderr}")
    result: Json = json.loads(done.stdout)
    result["cpu_seconds"] = cpu_seconds_of_children() - before
    if options.random and is_wrong_program(case):
        seconds = seconds_to_bug(result) or result["cpu_seconds"]
        found = random_faults_find_it(options.lockstep, case, directory, seconds)
        result["found_at_random"] = found
    return result


def files_of(case: Json) -> list[Path]:
    if "files" in case:
        return [case["directory"] / name for name in case["files"]]
    return [file for file in sorted(case["directory"].rglob("*")) if file.is_file()]


def copy_program(case: Json, copy: Path) -> None:
    if "files" not in case:
        shutil.copytree(case["directory"], copy)
    for name in case.get("files", []):
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(case["directory"] / name, copy / name)


def digest_of_inputs(case: Json, options: argparse.Namespace) -> str:
    """The answer is no input, so a corrected label needs no new run."""
    inputs = [options.build, options.random, arguments_of(case, options)]
    inputs += [case.get("prepare"), case.get("environment")]
    for file in files_of(case):
        inputs += [str(file.relative_to(case["directory"])), file.read_bytes()]
    return hashlib.sha256(repr(inputs).encode()).hexdigest()


def saved_or_new_result(case: Json, options: argparse.Namespace) -> Json:
    inputs = digest_of_inputs(case, options)
    name = case["name"].replace("/", "-") + (".sample.json" if options.sample else ".json")
    saved = options.save and options.save / name
    if saved and saved.exists() and not options.restart:
        result: Json = json.loads(saved.read_text())
        if result.get("inputs") == inputs:
            return result
    # A test saves its findings beside the program, and would try them first the next time.
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)
        copy = Path(scratch) / "case"
        copy_program(case, copy)
        result = {**measure(case, copy, options), "inputs": inputs}
    if saved:
        saved.parent.mkdir(parents=True, exist_ok=True)
        saved.with_suffix(".part").write_text(json.dumps(result, indent=2))
        saved.with_suffix(".part").replace(saved)
    return result


def score(options: argparse.Namespace, case: Json) -> Score:
    try:
        result = saved_or_new_result(case, options)
    except (NoResult, OSError, json.JSONDecodeError) as error:
        return Score(case, Grade.NO_RESULT, str(error).strip())
    return Score(
        case,
        *grade(case, result),
        status=result["status"],
        cpu_seconds=result["cpu_seconds"],
        seconds_to_bug=seconds_to_bug(result),
        found_at_random=result.get("found_at_random"),
        shows_function=shows_function(case, result),
    )


def drawn(cases: list[Json], count: int, seed: int) -> list[Json]:
    """A larger draw contains each smaller one, so it can use their saved results."""
    names = [case["name"] for case in cases]
    names.sort(key=lambda name: hashlib.sha256(f"{seed} {name}".encode()).digest())
    return [case for case in cases if case["name"] in names[:count]]


def all_files() -> list[Path]:
    generators = [CORPUS / kind / "cases.py" for kind in GENERATED]
    return [*sorted(CORPUS.glob("*/cases.toml")), *generators]


def group_of(case: Json) -> str:
    return (GENERATED | WRITTEN).get(case["kind"], KNOWN)


def selected_cases(options: argparse.Namespace) -> list[Json]:
    cases = [
        case
        for case in read_cases(options.files or all_files())
        if any(part in f"{case['kind']}/{case['name']}" for part in options.only)
        and (not options.sample or "sample" in case)
    ]
    return cases if options.draw is None else drawn(cases, max(options.draw, 0), options.seed)


def start_worker(scratch: str) -> None:
    """Ctrl-C ends a worker at once, so it saves no unfinished result. Its parent cleans up."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    tempfile.tempdir = scratch


def print_row(one: Score, width: int) -> None:
    remark = f"{one.grade}: {one.reason}" if one.reason else one.grade
    if one.shows_function is False:
        remark += "; the faulty function is not shown"
    print(f"{one.case['name']:{width}}{one.status:8}{one.cpu_seconds:5.0f} ", remark, flush=True)


def score_all(cases: list[Json], options: argparse.Namespace) -> list[Score]:
    width = max(len(case["name"]) for case in [*cases, {"name": "Case"}]) + 2
    print(f"{'Case':{width}}{'Status':8}{'CPU s':>5}  Grade", flush=True)
    jobs = max(options.jobs, 1)
    with (
        tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch,
        ProcessPoolExecutor(jobs, initializer=start_worker, initargs=(scratch,)) as pool,
    ):
        Path(scratch).chmod(0o755)
        futures = [pool.submit(score, options, case) for case in cases]
        for future in futures:
            print_row(future.result(), width)
    return [future.result() for future in futures]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("lockstep", type=Path, help="the program to score; ./dev accuracy passes it")
    add("files", nargs="*", type=Path, help="files of cases; by default, those in tests/accuracy")
    add("--only", nargs="+", default=[""], metavar="TEXT", help="parts of kinds or of case names")
    add("--sample", action="store_true", help="run only the sample of ./dev test")
    add("--draw", type=int, metavar="N", help="run only N of the cases, chosen at random")
    add("--seed", type=int, default=1, help="the seed of --draw")
    add("--with", dest="with_", metavar="OPTIONS", help="replaces --quick, as in --with=--runs=500")
    add("--random", action=argparse.BooleanOptionalAction, help="compare with random faults")
    add("--save", type=Path, metavar="DIR", help="keep the results there, and continue from them")
    add("--restart", action="store_true", help="ignore the saved results")
    add("--page", action="store_true", help="write the tables in bench/README.md")
    add("-j", "--jobs", type=int, default=len(os.sched_getaffinity(0)), help="cases at a time")
    options = parser.parse_intermixed_args()
    if not options.lockstep.is_file():
        parser.error(f"{options.lockstep} does not exist")
    is_whole = options.only in ([""], ["applications/"]) and options.draw is None
    if options.page and (options.files or options.sample or not is_whole):
        parser.error("--page needs all cases, or all of --only applications/")
    options.build = hashlib.sha256(options.lockstep.read_bytes()).hexdigest()
    options.lockstep = str(options.lockstep.resolve())
    return options


def report(scores: list[Score], writes_page: bool) -> None:
    counts = {}
    for title in dict.fromkeys([KNOWN, *GENERATED.values(), *WRITTEN.values()]):
        if group := [one for one in scores if group_of(one.case) == title]:
            counts[title] = (application_counts_of if title == APPLICATIONS else counts_of)(group)
            print("", title, *summary_of(group, counts[title]), sep="\n")
    if writes_page:
        write_table(PAGE, "applications", table_of_applications(counts[APPLICATIONS]))
    if writes_page and KNOWN in counts:
        rounds = tomllib.loads((CORPUS / "first_sight.toml").read_text())["round"]
        write_table(PAGE, "accuracy", table_of(counts[KNOWN], counts[LOCKS], rounds))


def main() -> int:
    options = parse_arguments()
    cases = selected_cases(options)
    if not cases:
        sys.exit("error: no case is selected. Check --only, or give a case the key `sample`.")
    # A background job inherits an ignored SIGINT, but must stop together with its workers.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        scores = score_all(cases, options)
    except KeyboardInterrupt:
        if options.save:
            print("\nThe finished cases are saved. Repeat the command to continue.")
        return 130
    report(scores, options.page)
    expected = tomllib.loads((CORPUS / "expected_failures.toml").read_text())
    surprises = [one for one in scores if one.surprise(expected)]
    for one in surprises:
        print(f"Unexpected: {one.case['name']}: {one.surprise(expected)}")
    return 1 if surprises else 0


if __name__ == "__main__":
    sys.exit(main())
