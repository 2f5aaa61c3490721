#!/usr/bin/env python3
"""Runs the parts of the release check or the long searches, and records their results.

A result is valid until the part's commands or input files change, whether or not the change is
committed. The working directory is the root of the repository."""

import argparse
import fcntl
import hashlib
import json
import math
import os
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import NoReturn

from release_parts import PARTS, RESULTS, SEARCHES, Part, matches

LOGS = Path("build/release-check")
EXIT_USAGE = 64

Files = dict[str, str]  # the mode and the git hash of each path


@dataclass
class Record:
    result: str
    minutes: int
    commit: str
    inputs: str


def refuse(message: str) -> NoReturn:
    print(f"dev: {message}", file=sys.stderr)
    sys.exit(EXIT_USAGE)


def git(*arguments: str, **variables: str) -> str:
    return os.fsdecode(subprocess.check_output(["git", *arguments], env=os.environ | variables))


def files_after(*command: str) -> Files:
    """The index after this git command. It runs on a copy, to leave the staged changes alone."""
    index = Path(git("rev-parse", "--git-path", "index").strip())
    with tempfile.TemporaryDirectory() as directory:
        # git compares the index's time with those of the files, so the copy keeps it.
        copy = shutil.copy2(index, f"{directory}/index")
        git(*command, GIT_INDEX_FILE=copy)
        rows = git("ls-files", "--stage", "-z", GIT_INDEX_FILE=copy).split("\0")[:-1]
    return {path: content for content, path in (row.split("\t", 1) for row in rows)}


def working_files() -> Files:
    return files_after("add", "--all")


def digest_of(part: Part, files: Files) -> str:
    inputs = sorted(file for file in files.items() if matches(file[0], part.inputs))
    return hashlib.sha256(json.dumps([part.commands, inputs]).encode()).hexdigest()[:16]


def read_records() -> dict[str, Record]:
    try:
        return {name: Record(**row) for name, row in json.loads(Path(RESULTS).read_text()).items()}
    except FileNotFoundError:
        return {}
    except (ValueError, TypeError, AttributeError) as error:
        refuse(f"cannot read {RESULTS}: {error}. To restore it, run: git checkout HEAD {RESULTS}")


def save(name: str, record: Record) -> None:
    # Two parts may run at once, and neither may lose the other's result.
    with open(LOGS / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        records = read_records() | {name: record}
        rows = {key: asdict(records[key]) for key in sorted(records)}
        draft = LOGS / "results.json"
        draft.write_text(json.dumps(rows, indent=2) + "\n")
        shutil.move(draft, RESULTS)


def state_of(part: Part, records: dict[str, Record], files: Files) -> str:
    record = records.get(part.name)
    if record is None:
        return "not run"
    return record.result if record.inputs == digest_of(part, files) else "outdated"


def run(part: Part) -> bool:
    inputs = digest_of(part, working_files())
    is_committed = inputs == digest_of(part, files_after("read-tree", "HEAD"))
    if part.needs_commit and not is_committed:
        print(f"dev: {part.name} tests a clone, so commit your changes first", file=sys.stderr)
        return False
    commit = git("rev-parse", "--short=8", "HEAD").strip() + ("" if is_committed else "-dirty")
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"{part.name}.log"
    command = " && ".join(part.commands)
    print(f"Checking {part.name} (log: {log}): {command}", file=sys.stderr)
    # With these variables, a test that is skipped for an unexpected reason fails its part.
    environment = os.environ | {"CI": "true", "LOCKSTEP_REQUIRE_PROGRAMS": "1"}
    start = time.monotonic()
    with log.open("w") as output:
        code = subprocess.call(["bash", "-c", command], env=environment, stdin=subprocess.DEVNULL,
                               stdout=output, stderr=subprocess.STDOUT)
    minutes = math.ceil((time.monotonic() - start) / 60)
    save(part.name, Record("passed" if code == 0 else "FAILED", minutes, commit, inputs))
    if code != 0:
        print(*log.read_text(errors="replace").splitlines()[-100:], sep="\n", file=sys.stderr)
    return code == 0


def print_tables() -> None:
    records, files = read_records(), working_files()
    row = "{:<15}  {:<8}  {:>7}  {}"
    for heading, parts in ("Part", PARTS), ("Long search", SEARCHES):
        if parts is SEARCHES:
            print()
        print(row.format(heading, "Result", "Minutes", "Commit"))
        for part in parts:
            record = records.get(part.name)
            last_run = (record.minutes, record.commit) if record else ("", "")
            print(row.format(part.name, state_of(part, records, files), *last_run).rstrip())


def command_for(part: Part) -> str:
    return f"./dev {'release-check' if part in PARTS else 'long-search'} {part.name}"


def part_named(name: str, choices: list[Part]) -> Part:
    for part in *choices, *PARTS, *SEARCHES:
        if part.name == name:
            if part not in choices:
                kind = "a part of the release check" if part in PARTS else "a long search"
                refuse(f'"{name}" is {kind}. Run: {command_for(part)}')
            return part
    refuse(f'unknown name "{name}". Choose from: {" ".join(part.name for part in choices)}')


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        refuse(f"{message}. Run `{self.prog} --help` to list the options")


def parse_arguments(verb: str, choices: list[Part]) -> argparse.Namespace:
    listing = "\n".join(f"{part.name}\n  " + "\n  ".join(part.commands) for part in choices)
    parser = Parser(prog=f"./dev {verb}", epilog=f"names, and their commands:\n{listing}",
                    formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="Run these, even if they passed")
    parser.add_argument("--table", action="store_true", help="Only print the results")
    parser.add_argument("--nightly", action="store_true", help="Print the nightly jobs as JSON")
    return parser.parse_intermixed_args(sys.argv[2:])


def main() -> int:
    verb = sys.argv[1]
    choices = PARTS if verb == "release-check" else SEARCHES
    options = parse_arguments(verb, choices)
    if options.nightly:
        nightly = [part for part in PARTS + SEARCHES if part.is_nightly]
        print(json.dumps([{"name": part.name, "command": command_for(part)} for part in nightly]))
        return 0
    parts = [part_named(name, choices) for name in dict.fromkeys(options.names)]
    if subprocess.run(["git", "rev-parse", "HEAD"], capture_output=True).returncode != 0:
        refuse(f"{verb} needs a git clone")
    records = read_records()
    if options.table:
        parts = []
    elif not parts and choices is SEARCHES:
        refuse(f"name a search. Choose from: {' '.join(part.name for part in SEARCHES)}")
    elif not parts:
        files = working_files()
        parts = [part for part in PARTS if state_of(part, records, files) != "passed"]
    passed = [run(part) for part in parts]
    print_tables()
    if read_records() != records:
        print(f"To keep these results, commit {RESULTS}.", file=sys.stderr)
    return 0 if all(passed) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("\ndev: interrupted. The results of the finished parts are saved.", file=sys.stderr)
        sys.exit(130)
