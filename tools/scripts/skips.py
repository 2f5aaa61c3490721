#!/usr/bin/env python3
"""skips.py RESULTS.xml EXPECTED.txt: lists the skipped tests of a CTest run by reason.

It exits with 1 if a reason matches no pattern in EXPECTED.txt, because a skip can hide that a whole
feature is untested."""

import re
import sys
from collections import defaultdict
from pathlib import Path
from xml.etree import ElementTree

# GoogleTest prints the reason on the line after "FILE:LINE: Skipped". Scripts print "skipped: ...".
REASON = re.compile(r"(?:: Skipped\n|^skipped: )(.+)", re.MULTILINE)


def skipped_tests(results: Path) -> list[tuple[str, str]]:
    """The name and the reason of each skipped test."""
    skipped = []
    for case in ElementTree.parse(results).iter("testcase"):
        if case.find("skipped") is not None:
            reason = REASON.search(case.findtext("system-out", ""))
            skipped.append((case.attrib["name"], reason[1] if reason else "no reason was given"))
    return skipped


def expected_skips(path: Path) -> dict[str, str]:
    """Maps each pattern to the heading above it."""
    headings, heading = {}, ""
    for line in path.read_text().splitlines():
        if line.startswith("["):
            heading = line.strip("[]")
        elif line and not line.startswith("#"):
            headings[line] = heading
    return headings


def main() -> int:
    results, expected = sys.argv[1:]
    headings = expected_skips(Path(expected))
    groups: dict[str, list[str]] = defaultdict(list)
    unexpected = []
    for name, reason in skipped_tests(Path(results)):
        heading = next((h for pattern, h in headings.items() if re.search(pattern, reason)), None)
        if heading is None:
            unexpected.append(f"{name}: {reason}")
        else:
            groups[heading].append(name)
    for heading, names in groups.items():
        print(f"{len(names):5} skipped: {heading} (for example {names[0]})")
    for line in unexpected:
        print(f"Unexpected skip (see {expected}): {line}")
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main())
