#!/usr/bin/env python3
"""include_graph.py CHANGED FILE...: prints the files that a change can affect.

CHANGED has one path per line. A file is affected if it has changed, or if it includes a changed
file, directly or through other headers. Paths are relative to the working directory.

The graph comes from the text of the files, so it needs no build. It follows both branches of an
#if, which can only select too many files."""

import os
import re
import sys
from collections.abc import Iterable
from functools import cache
from pathlib import Path

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*["<]([^">\n]+)[">]', re.MULTILINE)


@cache
def included_by(file: str) -> frozenset[str]:
    """The files of the project that this file includes directly."""
    found = set()
    for name in INCLUDE.findall(Path(file).read_text(errors="replace")):
        # A generated header changes with its source.
        name = re.sub(r"\.pb\.h$", ".proto", name)
        for directory in os.path.dirname(file), "", "include", "sdk":
            path = os.path.normpath(os.path.join(directory, name))
            if os.path.isfile(path):
                found.add(path)
                break
    return frozenset(found)


def with_includes(files: Iterable[str]) -> set[str]:
    """The files, and all files that they include directly or indirectly."""
    reached = set(files)
    pending = list(reached)
    while pending:
        new = included_by(pending.pop()) - reached
        reached |= new
        pending += new
    return reached


def main() -> None:
    listing, *files = sys.argv[1:]
    changed = set(Path(listing).read_text().splitlines())
    for file in files:
        if not changed.isdisjoint(with_includes([file])):
            print(file)


if __name__ == "__main__":
    main()
