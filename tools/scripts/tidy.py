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
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

TIDY = "clang-tidy-22"
FINDING = re.compile(r"^(?=\S+: (?:warning|error): )", re.MULTILINE)


@dataclass
class Unit:
    source: Path
    compiler: str
    flags: list[str]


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
    included = "".join(source.read_text() for source in sources)
    headers = {h for h in files - sources if f'"{h.relative_to(Path.cwd())}"' not in included}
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
        units.append(Unit(file, nearest.compiler, flags))
    return units


def check(unit: Unit, header_filter: str, settings: bytes, cache: Path) -> list[str]:
    """Returns the findings."""
    preprocess = [unit.compiler, *unit.flags, "-E", "-frewrite-includes", str(unit.source)]
    text = subprocess.run(preprocess, capture_output=True, check=False)
    # Without the checkout's path, all clones on a machine can share the results.
    passed = cache / hashlib.sha256(settings + text.stdout.replace(os.getcwdb(), b"")).hexdigest()
    if text.returncode == 0 and passed.exists():
        return []
    options = ["--quiet", "--config-file=.clang-tidy", "--checks=-bugprone-suspicious-include"]
    command = [TIDY, *options, f"--header-filter={header_filter}", str(unit.source), "--"]
    result = subprocess.run([*command, *unit.flags], capture_output=True, text=True, check=False)
    if result.returncode != 0:
        return FINDING.split(result.stdout)[1:] or [f"{unit.source}: {result.stderr}"]
    passed.touch()
    return []


def main() -> int:
    tree, cache, *names = sys.argv[1:]
    Path(cache).mkdir(parents=True, exist_ok=True)
    header_filter = "/(" + "|".join(re.escape(name) for name in names) + ")$"
    version = subprocess.run([TIDY, "--version"], capture_output=True, check=True).stdout
    settings = version + Path(".clang-tidy").read_bytes()
    units = units_for({Path(name).absolute() for name in names}, Path(tree).absolute())
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = pool.map(lambda unit: check(unit, header_filter, settings, Path(cache)), units)
        findings = dict.fromkeys(finding for result in results for finding in result)
    print("".join(findings), end="")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
