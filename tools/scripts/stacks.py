#!/usr/bin/python3
"""Tests current servers and runtimes, and writes their rows in docs/supported.md."""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/supported.md"
INSTALLED = Path(os.environ.get("LOCKSTEP_STACKS", ROOT / "build/stacks"))
HEADING = ("| Software | Version | Wrong program | Right program | Faults | Repeats exactly |\n"
           "|---|---|---|---|---|---|\n")


@dataclass
class Stack:
    title: str
    version: str  # a command that prints it
    prefix: str  # the directory that it is installed in; by default, the row's name
    packages: str = ""  # from conda-forge; without any, Debian's version is tested
    path: str = "bin"  # the directory of its programs
    application: str = "runtimes"  # a directory in tests/stacks
    build: str = ":"
    command: str = ""  # replaces the application's
    has_lease: bool = False  # The right program may then be a RISK.


# `./dev test --real` compares Lockstep's reading of Compose files with this program's.
COMPOSE = Stack("Docker Compose", version="", prefix="compose", packages="docker-compose")


def install(stack: Stack) -> dict[str, str]:
    """Returns the environment in which the stack's programs come first."""
    prefix = INSTALLED / stack.prefix
    if stack.packages and not (prefix / stack.path).exists():
        if not shutil.which("micromamba"):
            sys.exit(f"error: install micromamba, which gets {stack.title} from conda-forge")
        subprocess.run(["micromamba", "create", "-q", "-y", "-p", prefix, "--override-channels",
                        "-c", "conda-forge", *stack.packages.split()], check=True)
    return {"PATH": f"{prefix / stack.path}:/usr/bin:/bin", "HOME": str(Path.home()),
            "LANG": "C.UTF-8"}


def measure(stack: Stack, directory: str, options: argparse.Namespace) -> tuple[list[str], bool]:
    """Returns the cells of the stack's row, and whether they are as expected."""
    env = install(stack)

    def lockstep(verb: str, variant: str, *arguments: str) -> dict[str, Any]:
        command = [options.lockstep.resolve(), verb, ".", "--json", "-q", *arguments,
                   "--set", f"env=VARIANT={variant}"]
        done = subprocess.run(command, cwd=directory, env=env, stdout=subprocess.PIPE)
        result: dict[str, Any] = json.loads(done.stdout)
        if done.returncode > 1:
            print(result.get("gave_up") or result.get("diverged") or result, file=sys.stderr)
        return result | {"exit": done.returncode}

    shutil.copytree(ROOT / "tests/stacks" / stack.application, directory, dirs_exist_ok=True)
    if stack.command:
        project = Path(directory, "lockstep.toml")
        line = f"command = {json.dumps(stack.command)}"
        project.write_text(re.sub(r"(?m)^command = .*", lambda _: line, project.read_text()))
    subprocess.run(stack.build, shell=True, cwd=directory, env=env, check=True)
    version = subprocess.check_output(stack.version, shell=True, env=env, text=True)
    test = ["--findings", "none", *(["--faults", options.faults] if options.faults else [])]
    wrong = lockstep("test", "wrong", "--quick", *test)["status"]
    right = lockstep("test", "right", *test)["status"]
    with ThreadPoolExecutor(options.processes) as pool:
        runs = list(pool.map(lambda _: lockstep("run", "right"), range(options.processes)))
    has_runs = all(run["exit"] == 0 for run in runs)
    digests = len({run.get("digest") for run in runs})
    cells = [stack.title, (re.findall(r"\d+\.[.\d]+", version) or re.findall(r"\d+", version))[0],
             wrong.upper(), right.upper(), options.faults or "all",
             "a run failed" if not has_runs else "yes" if digests == 1 else "no"]
    is_right = right == "pass" or (right == "risk" and stack.has_lease)
    return cells, wrong == "bug" and is_right and has_runs and digests == 1


def write_row(cells: list[str], titles: list[str]) -> None:
    before, rest = PAGE.read_text().split(HEADING)
    rows = {line.split("|")[1].strip(): line for line in re.findall(r"(?m)^\|.*\n", rest)}
    rows[cells[0]] = f"| {' | '.join(cells)} |\n"
    table = "".join(rows.get(title, "") for title in titles)
    PAGE.write_text(before + HEADING + table + re.sub(r"(?m)^\|.*\n", "", rest))


def main() -> int:
    rows = tomllib.loads((ROOT / "tests/stacks/stacks.toml").read_text())
    stacks = {name: Stack(**{"prefix": name} | row) for name, row in rows.items()}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lockstep", type=Path)
    parser.add_argument("names", nargs="*", help=f"default: {' '.join(stacks)}")
    parser.add_argument("--faults", help="test only these, which is faster")
    parser.add_argument("--processes", type=int, default=10, help="for the digests; default: 10")
    parser.add_argument("--check", action="store_true", help="leave the page as it is")
    options = parser.parse_intermixed_args()
    if unknown := set(options.names) - set(stacks):
        parser.error(f"unknown name {min(unknown)}. Choose from: {' '.join(stacks)}")
    if not options.names:
        install(COMPOSE)
    has_failed = False
    for name in options.names or stacks:
        # Bun lists every directory above its project, and /tmp changes all the time.
        with tempfile.TemporaryDirectory(dir=ROOT / "build") as directory:
            os.chmod(directory, 0o755)  # Under root, a service runs as another user.
            cells, is_expected = measure(stacks[name], directory, options)
        print(*cells, "ok" if is_expected else "FAILED", sep=" | ", flush=True)
        has_failed |= not is_expected
        if not options.check:
            write_row(cells, [stack.title for stack in stacks.values()])
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
