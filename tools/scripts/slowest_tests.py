#!/usr/bin/env python3
"""slowest_tests.py RESULTS.xml: lists the slowest tests of a CTest run."""

import sys
from xml.etree import ElementTree

MOST_TESTS = 20
LEAST_SECONDS = 5


def main() -> None:
    cases = ElementTree.parse(sys.argv[1]).iter("testcase")
    times = sorted(((float(one.attrib["time"]), one.attrib["name"]) for one in cases), reverse=True)
    slowest = [one for one in times[:MOST_TESTS] if one[0] >= LEAST_SECONDS]
    if slowest:
        print(f"The slowest tests, of {sum(seconds for seconds, _ in times):.0f} s in all:")
    for seconds, name in slowest:
        print(f"{seconds:5.0f} s  {name}")


if __name__ == "__main__":
    main()
