#!/usr/bin/env python3
"""tidy_once.py <build tree> <folder> <file> [option...]: clang-tidy on one source, unless it found
nothing in the same text before.

The text is the source with its headers in place, macros and comments as they stand, for checks read
both. Its hash, taken with the settings, is the name of an empty file in the folder. The filter of
headers is no setting here: a header that it newly names is new in the text, too."""

import hashlib
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

TIDY = "clang-tidy-19"


def whole_text(tree: Path, source: str) -> bytes:
    """Nothing where the text can't be had: clang-tidy will say why."""
    wanted = os.path.abspath(source)
    for entry in json.loads((tree / "compile_commands.json").read_text()):
        if entry["file"] != wanted:
            continue
        command = shlex.split(entry["command"])
        command[command.index("-o") + 1] = "-"
        command[command.index("-c")] = "-E"
        command.append("-frewrite-includes")
        said = subprocess.run(command, cwd=entry["directory"], capture_output=True, check=False)
        return said.stdout if said.returncode == 0 else b""
    return b""


def main() -> int:
    tree, clean, source, *options = sys.argv[1:]
    text = whole_text(Path(tree), source)
    version = subprocess.run([TIDY, "--version"], capture_output=True, check=True).stdout
    checks = " ".join(o for o in options if not o.startswith("--header-filter"))
    settings = [version, Path(".clang-tidy").read_bytes(), checks.encode()]
    seen = Path(clean, hashlib.sha256(b"\0".join([*settings, text])).hexdigest())
    if text and seen.exists():
        return 0
    found = subprocess.run([TIDY, "--quiet", "-p", tree, *options, source], check=False).returncode
    if text and found == 0:
        seen.parent.mkdir(parents=True, exist_ok=True)
        seen.touch()
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
