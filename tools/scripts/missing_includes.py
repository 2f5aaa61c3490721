#!/usr/bin/env python3
"""missing_includes.py BUILD_TREE CACHE: checks that each source file compiles by itself.

A unity build and a precompiled header both hide a missing #include, so BUILD_TREE must use neither.
The compiler only parses the files. A file is skipped if the same text has passed before."""

import subprocess
import sys
from pathlib import Path

from tidy import Unit, compile_commands, in_parallel, key_of, preprocessed


def errors_in(unit: Unit, version: bytes, cache: Path) -> str:
    passed = cache / key_of(unit, version + preprocessed(unit))
    if passed.exists():
        return ""
    command = [unit.compiler, *unit.flags, "-fsyntax-only", str(unit.source)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        return result.stderr or f"{unit.source}: the compiler exited with {result.returncode}\n"
    passed.touch()
    return ""


def main() -> int:
    tree, cache = (Path(argument).absolute() for argument in sys.argv[1:])
    cache.mkdir(parents=True, exist_ok=True)
    # The build compiles some files twice, and generates others.
    by_source = {unit.source: unit for unit, _ in compile_commands(tree)}
    units = [unit for source, unit in by_source.items() if not source.is_relative_to(tree)]
    version = subprocess.check_output([units[0].compiler, "--version"])
    errors = [e for e in in_parallel(lambda unit: errors_in(unit, version, cache), units) if e]
    print(*errors, f"{len(units) - len(errors)} of {len(units)} files compile alone", sep="")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
