#!/usr/bin/env python3
"""tidy.py BUILD_TREE CACHE FILE...: runs clang-tidy on the files, and reports their findings.

Sources that the build tree compiles as one unity group are checked together, which takes a third of
the time. A unit is skipped if clang-tidy has passed the same text with the same settings before.
The text includes all headers and comments, so a change to a header checks its users again."""

import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from include_graph import with_includes

TIDY = "clang-tidy-22"
# clang-tidy reads only the precompiled headers of its own version.
PRECOMPILER = "clang++-22"
# Precompiling these saves a quarter of a unit's time. The list has no header of the project,
# because the checks of macros and comments do not see precompiled text.
COMMON_HEADERS = """algorithm array charconv chrono coroutine cstdint deque filesystem fstream
functional map memory optional set span string string_view utility variant vector tl/expected.hpp
fmt/format.h""".split()
TEST_HEADERS = ["gmock/gmock.h", "gtest/gtest.h", "rapidcheck/gtest.h"]
# Fewer units do not save the time that precompiling takes.
UNITS_PER_PRECOMPILED_HEADER = 3
LINE_MARKER = re.compile(rb'^# 1 "(.*)"', re.MULTILINE)
FINDING = re.compile(r"^(?=\S+: (?:warning|error): )", re.MULTILINE)

Item = TypeVar("Item")
Result = TypeVar("Result")


@dataclass
class Unit:
    source: Path
    compiler: str
    flags: list[str]
    is_in_build: bool = True


@dataclass
class Job:
    unit: Unit
    reported: list[str]  # the files whose findings count
    passed: Path  # exists if this job has passed before
    size: int


def in_parallel(function: Callable[[Item], Result], items: Iterable[Item]) -> list[Result]:
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(pool.map(function, items))


def compile_commands(tree: Path) -> list[tuple[Unit, list[Path]]]:
    """Each unit of the build, with the sources that it consists of."""
    commands = []
    for entry in json.loads((tree / "compile_commands.json").read_text()):
        compiler, *flags = shlex.split(entry["command"])
        unit = Unit(Path(entry["file"]), compiler, flags[: flags.index("-o")])
        members = [unit.source]
        if unit.source.parent.name == "Unity":
            members = [Path(m) for m in re.findall(r'#include "(.*)"', unit.source.read_text())]
        commands.append((unit, members))
    return commands


def units_for(files: set[Path], tree: Path) -> list[Unit]:
    commands = compile_commands(tree)
    units = []
    sources = {file for file in files if file.suffix in (".c", ".cpp")}
    included = with_includes(os.path.relpath(source) for source in sources)
    headers = {header for header in files if os.path.relpath(header) not in included}
    for unit, members in commands:
        chosen = [member for member in members if member in sources]
        sources -= set(chosen)
        if len(chosen) > 1:
            group = unit.source.with_suffix(".chosen.cpp")
            group.write_text("".join(f'#include "{member}"\n' for member in chosen))
            chosen = [group]
        units += [Unit(source, unit.compiler, unit.flags) for source in chosen]
    # The build does not compile these files, so each gets the flags of its nearest neighbor.
    for file in sorted(sources | headers):
        nearest, _ = max(commands, key=lambda c: len(os.path.commonpath([c[1][0], file])))
        flags = [*nearest.flags, f"-I{Path.cwd()}", "-xc++", "-Wno-error"]
        if file.stem == "aarch64":
            # Headers that do not depend on the architecture, such as fmt's, are in /usr/include.
            flags += ["--target=aarch64-linux-gnu", "-idirafter", "/usr/include"]
        units.append(Unit(file, nearest.compiler, flags, is_in_build=False))
    return units


def preprocessed(unit: Unit) -> bytes:
    """The text of the unit and its headers, with comments. A missing header changes it too."""
    command = [unit.compiler, *unit.flags, "-E", "-frewrite-includes", str(unit.source)]
    result = subprocess.run(command, capture_output=True, check=False)
    return result.stdout + result.stderr


def key_of(unit: Unit, text: bytes) -> str:
    # Without the checkout's path, all clones on a machine can share the results.
    portable = (shlex.join(unit.flags).encode() + text).replace(os.getcwdb(), b"")
    return hashlib.sha256(portable).hexdigest()


def job_for(unit: Unit, files: set[Path], settings: bytes, cache: Path) -> Job:
    text = preprocessed(unit)
    paths = {os.fsdecode(path) for path in LINE_MARKER.findall(text)}
    reported = sorted(path for path in paths if Path(os.path.abspath(path)) in files)
    # A pass that ignored a header's findings must not count for a run that reports them.
    key = key_of(unit, settings + "\n".join(reported).encode() + text)
    return Job(unit, reported, cache / key, len(text))


def precompile(flags: tuple[str, ...], header: Path) -> list[str]:
    """Returns the flags that load the precompiled header."""
    is_test = any(flag.startswith("-DLOCKSTEP_SOURCE_DIR=") for flag in flags)
    names = COMMON_HEADERS + (TEST_HEADERS if is_test else [])
    header.write_text("".join(f"#include <{name}>\n" for name in names))
    output = str(header.with_suffix(".pch"))
    options = ["-xc++-header", "-fpch-instantiate-templates", str(header), "-o", output]
    subprocess.run([PRECOMPILER, *flags, *options], check=True)
    return ["-include-pch", output]


def use_precompiled_headers(units: list[Unit], directory: Path) -> None:
    """Makes one header for each set of flags that enough units share, and adds it to them."""
    units = [unit for unit in units if unit.is_in_build]
    counts = Counter(tuple(unit.flags) for unit in units)
    shared = [flags for flags, count in counts.items() if count >= UNITS_PER_PRECOMPILED_HEADER]
    made = in_parallel(lambda i: precompile(shared[i], directory / f"{i}.hpp"), range(len(shared)))
    additions = dict(zip(shared, made))
    for unit in units:
        unit.flags = unit.flags + additions.get(tuple(unit.flags), [])


def check(job: Job) -> list[str]:
    """Returns the findings."""
    header_filter = "^(" + "|".join(re.escape(path) for path in job.reported or ["none"]) + ")$"
    options = ["--quiet", "--config-file=.clang-tidy", "--checks=-bugprone-suspicious-include"]
    command = [TIDY, *options, f"--header-filter={header_filter}", str(job.unit.source), "--"]
    result = subprocess.run(command + job.unit.flags, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        return FINDING.split(result.stdout)[1:] or [f"{job.unit.source}: {result.stderr}"]
    job.passed.touch()
    return []


def main() -> int:
    tree, cache, *names = sys.argv[1:]
    Path(cache).mkdir(parents=True, exist_ok=True)
    files = {Path(os.path.abspath(name)) for name in names}
    settings = subprocess.check_output([TIDY, "--version"]) + Path(".clang-tidy").read_bytes()
    units = units_for(files, Path(tree).absolute())
    jobs = in_parallel(lambda unit: job_for(unit, files, settings, Path(cache)), units)
    # The largest units start first, so that all cores finish at about the same time.
    jobs = sorted((job for job in jobs if not job.passed.exists()), key=lambda job: -job.size)
    with tempfile.TemporaryDirectory(dir=tree) as directory:
        use_precompiled_headers([job.unit for job in jobs], Path(directory).absolute())
        results = in_parallel(check, jobs)
    findings = dict.fromkeys(finding for result in results for finding in result)
    print("".join(findings), end="")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
