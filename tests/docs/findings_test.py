#!/usr/bin/env python3
"""Tests when docs/findings.md calls a bug reproduced."""

import runpy
import tomllib
import unittest
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
SCRIPT = runpy.run_path(str(ROOT / "tools/scripts/findings.py"))


def report(status: str, finding_id: str = "", kind: str = "") -> Any:
    findings = [{"id": finding_id, "kind": kind or status}] if finding_id else []
    return {"status": status, "findings": findings}


def is_reproduced(affected: Any, fixed: Any) -> bool:
    return bool(SCRIPT["result_of"]("split-brain", affected, fixed) == "reproduced")


BUG = report("bug", "split-brain")
PASS = report("pass")


class Findings(unittest.TestCase):
    def test_a_scenario_that_fails_only_on_the_affected_version_is_reproduced(self) -> None:
        self.assertTrue(is_reproduced(BUG, PASS))

    def test_the_affected_version_must_have_the_same_bug(self) -> None:
        others = [report("bug", "stuck-lock"), report("risk", "split-brain"), report("unknown")]
        for affected in [PASS, *others]:
            with self.subTest(affected):
                self.assertFalse(is_reproduced(affected, PASS))

    def test_the_fixed_version_must_pass(self) -> None:
        others = [report("bug", "stuck-lock"), report("risk", "failover"), report("unknown")]
        for fixed in [BUG, report("pass", "split-brain", "note"), *others]:
            with self.subTest(fixed):
                self.assertFalse(is_reproduced(BUG, fixed))

    def test_the_page_has_each_row_and_survives_a_run_of_other_rows(self) -> None:
        entries = tomllib.loads((ROOT / "data/findings.toml").read_text())
        page = (ROOT / "docs/findings.md").read_text()
        rows = SCRIPT["rows_of"](page)
        self.assertEqual(set(rows), set(entries))
        self.assertEqual(SCRIPT["page_of"](entries, rows), page)


if __name__ == "__main__":
    unittest.main()
