#!/usr/bin/env python3
"""test_summary.py RESULTS EXPECTED.txt: sums up a test run from what tests/support/run_test.sh and
CTest have written to the directory RESULTS.

It exits with 1 if a test was skipped for a reason that matches no pattern in EXPECTED.txt, because
a skip can hide that a whole feature is untested."""

import re
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

MOST_LISTED_TESTS = 10
LEAST_LISTED_SECONDS = 5
# GoogleTest puts the reason on the line after "FILE:LINE". Scripts print "skipped: ...".
REASON = re.compile(r"(?:\A\S+:\d+\n|^skipped: )(.+)", re.MULTILINE)


@dataclass
class Test:
    name: str
    seconds: float
    result: str
    reason: str = ""  # of a skip


def test_of(case: ElementTree.Element, name: str) -> Test:
    seconds = float(case.attrib["time"])
    skip = case.find("skipped")
    if skip is not None:
        reason = REASON.search(case.findtext("system-out") or skip.get("message") or "")
        return Test(name, seconds, "skipped", reason[1] if reason else "no reason was given")
    return Test(name, seconds, "passed" if case.find("failure") is None else "failed")


def tests_in(results: Path) -> list[Test]:
    """A GoogleTest suite counts as its tests. If it crashed, it counts as one failure."""
    tests = []
    for entry in ElementTree.parse(results / "ctest.junit").iter("testcase"):
        whole = test_of(entry, entry.attrib["name"])
        report = results / (whole.name.replace("/", "_") + ".xml")
        cases = ElementTree.parse(report).iter("testcase") if report.exists() else []
        parts = [test_of(one, f"{one.attrib['classname']}.{one.attrib['name']}") for one in cases]
        tests += parts
        if not parts or (whole.result == "failed" and all(p.result != "failed" for p in parts)):
            tests.append(whole)
    return tests


def cpu_seconds_by_label(results: Path) -> dict[str, float]:
    seconds: dict[str, float] = defaultdict(float)
    for file in results.glob("*.cpu"):
        heading, _, times = file.read_text().partition("\n")
        for minutes, rest in re.findall(r"(\d+)m([\d.]+)s", times):
            seconds[heading.split()[0]] += 60 * int(minutes) + float(rest)
    return seconds


def print_times(tests: list[Test], by_label: dict[str, float]) -> None:
    slowest = sorted(tests, key=lambda test: -test.seconds)[:MOST_LISTED_TESTS]
    slowest = [test for test in slowest if test.seconds >= LEAST_LISTED_SECONDS]
    if slowest:
        print("The slowest tests:")
    for test in slowest:
        print(f"{test.seconds:5.0f} s  {test.name}")
    print("CPU time by label:")
    for label, seconds in sorted(by_label.items(), key=lambda item: -item[1]):
        print(f"{seconds:5.0f} s  {label}")
    print(f"{sum(by_label.values()):5.0f} s  in all")


def expected_skips(path: Path) -> dict[str, str]:
    """Maps each pattern to the heading above it."""
    headings, heading = {}, ""
    for line in path.read_text().splitlines():
        if line.startswith("["):
            heading = line.strip("[]")
        elif line and not line.startswith("#"):
            headings[line] = heading
    return headings


def print_skips(tests: list[Test], expected: Path) -> bool:
    """Returns whether all of them are expected."""
    headings = expected_skips(expected)
    groups: dict[str, list[str]] = defaultdict(list)
    unexpected = []
    for test in tests:
        if test.result != "skipped":
            continue
        heading = next((h for p, h in headings.items() if re.search(p, test.reason)), None)
        if heading is None:
            unexpected.append(f"{test.name}: {test.reason}")
        else:
            groups[heading].append(test.name)
    for heading, names in groups.items():
        print(f"{len(names):5} skipped: {heading} (for example {names[0]})")
    for line in unexpected:
        print(f"Unexpected skip (see {expected}): {line}")
    return not unexpected


def main() -> int:
    results, expected = map(Path, sys.argv[1:])
    tests = tests_in(results)
    print_times(tests, cpu_seconds_by_label(results))
    are_skips_expected = print_skips(tests, expected)
    for test in tests:
        if test.result == "failed":
            print(f"Failed: {test.name}")
    counts = Counter(test.result for test in tests)
    print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    return 0 if are_skips_expected else 1


if __name__ == "__main__":
    sys.exit(main())
