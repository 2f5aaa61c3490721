#!/usr/bin/env python3
"""Tests the published failures of data/findings.toml, and writes docs/findings.md.

Usage: findings.py LOCKSTEP OUTPUT-DIRECTORY [NAME]...

With names, the page keeps its other rows. Each row's reports are saved in the output directory.
"""

import json
import os
import re
import subprocess
import sys
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/findings.md"
REPRODUCED = "reproduced"
SEEN = "seen"
TEMPLATE = """# Findings on real clusters

`lockstep test` runs these [clusters](clusters.md) with the programs in `examples/clusters`, and
chooses the faults itself. `./dev findings [NAME]...` generates this page from `data/findings.toml`,
and saves each scenario and its timeline in `out/findings/NAME`.

The time is the CPU time until the finding, on a virtual machine with two cores. The name beside it
is [the build of Lockstep](../CONTRIBUTING.md#building) that was measured.
[A benchmark](../bench/clusters.md) has more published bugs, including the missed ones.

## Published bugs

A bug is reproduced only if one saved scenario fails on the affected version, and passes on the
fixed version.

| Name | Bug | Affected | Fixed | Result | Time |
|---|---|---|---|---|---|
{bugs}

## Documented behavior

These failures are not bugs in the servers, so no version fixes them. Lockstep reports each as a
risk, with two holders.

| Name | Behavior | Version | Result | Time |
|---|---|---|---|---|
{documented}

## Limits of these results

{notes}
"""


def finding_in(report: Any, finding_id: str) -> Any:
    return next((one for one in report["findings"] if one["id"] == finding_id), None)


def result_of(finding_id: str, affected: Any, fixed: Any) -> str:
    """Decides a bug's result from the reports of one scenario on both versions."""
    finding = finding_in(affected, finding_id)
    if finding is None or finding["kind"] != "bug":
        return "the scenario does not fail again"
    # Another failure may hide this one, and an inconclusive run shows nothing.
    if fixed["status"] != "pass" or finding_in(fixed, finding_id) is not None:
        return "the fixed version does not pass"
    return REPRODUCED


def environment_with(entry: Any, version: str) -> dict[str, str]:
    """Installs a release from PyPI, and returns an environment in which programs use it."""
    target = ROOT / "build/findings" / f"{entry['package']}-{version}"
    if not target.exists():
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--target", str(target)]
        subprocess.run([*pip, f"{entry['package']}=={version}", *entry.get("with", [])], check=True)
    return {**os.environ, "PATH": f"{target}/bin:{os.environ['PATH']}", "PYTHONPATH": str(target)}


@dataclass
class Tester:
    lockstep: Path
    output: Path

    def test(self, words: list[str], directory: str, environment: dict[str, str]) -> Any:
        report = self.output / directory / "test.json"
        report.unlink(missing_ok=True)  # An earlier result must not count if Lockstep fails.
        options = ["-j1", "-q", "--findings", "none", "-o", str(report.parent)]
        subprocess.run(
            [str(self.lockstep), "test", *words, *options],
            cwd=ROOT / "examples/clusters",
            env=environment,
            stdout=subprocess.DEVNULL,
            check=False,
        )
        return json.loads(report.read_text())

    def search(self, name: str, entry: Any, environment: dict[str, str]) -> Any:
        words = [*entry["test"], "--runs", str(entry.get("runs", 1)), "--budget", "20m"]
        report = self.test(words, f"{name}/search", environment)
        if report["status"] == "unknown":  # A broken setup must not appear on the page as a miss.
            sys.exit(f"error: the test of {name} is inconclusive: {report['unknown']}")
        return finding_in(report, entry["id"])

    def time_of(self, finding: Any) -> str:
        if finding is None:
            return ""
        return f"{finding['found_after_cpu_ms'] / 1000:.0f} s (`{self.lockstep.parent.name}`)"

    def bug_cells(self, name: str, entry: Any) -> list[str]:
        affected = environment_with(entry, entry["affected"])
        finding = self.search(name, entry, affected)
        result = "not found"
        if finding is not None:
            scenario = self.output / name / "search" / f"finding.{entry['id']}.toml"
            replay = [str(scenario), "--faults", "saved"]
            if "accept" in entry:
                replay += ["--accept", entry["accept"]]
            fixed = environment_with(entry, entry["fixed"])
            result = result_of(
                entry["id"],
                self.test(replay, f"{name}/affected", affected),
                self.test(replay, f"{name}/fixed", fixed),
            )
        return [entry["affected"], entry["fixed"], result, self.time_of(finding)]

    def behavior_cells(self, name: str, entry: Any) -> list[str]:
        printed = subprocess.check_output([entry["program"], "--version"], text=True)
        finding = self.search(name, entry, dict(os.environ))
        result = "not found" if finding is None else SEEN
        return [re.findall(r"\d+\.\d+\.\d+", printed)[0], result, self.time_of(finding)]

    def row(self, name: str, entry: Any) -> str:
        cells = (self.bug_cells if "fixed" in entry else self.behavior_cells)(name, entry)
        return f"| `{name}` | [{entry['title']}]({entry['source']}) | {' | '.join(cells)} |"


def rows_of(page: str) -> dict[str, str]:
    return {row[1]: row[0] for row in re.finditer(r"^\| `([\w-]+)` \|.*$", page, re.MULTILINE)}


def page_of(entries: Any, rows: dict[str, str]) -> str:
    names = [name for name in entries if name in rows]
    return TEMPLATE.format(
        bugs="\n".join(rows[name] for name in names if "fixed" in entries[name]),
        documented="\n".join(rows[name] for name in names if "fixed" not in entries[name]),
        notes="\n\n".join(entries[name]["note"] for name in names if "note" in entries[name]),
    )


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    entries = tomllib.loads((ROOT / "data/findings.toml").read_text())
    names = sys.argv[3:] or list(entries)
    if unknown := [name for name in names if name not in entries]:
        sys.exit(f"error: no finding is named {unknown[0]}\nhelp: use {', '.join(entries)}")
    tester = Tester(Path(sys.argv[1]).absolute(), Path(sys.argv[2]).resolve())
    rows = rows_of(PAGE.read_text())
    for name in names:
        rows[name] = tester.row(name, entries[name])
        print(rows[name], file=sys.stderr)
        PAGE.write_text(page_of(entries, rows))
    return 0 if all(re.search(rf"\| ({REPRODUCED}|{SEEN}) \|", rows[n]) for n in names) else 1


if __name__ == "__main__":
    sys.exit(main())
