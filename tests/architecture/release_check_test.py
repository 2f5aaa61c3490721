#!/usr/bin/python3
"""Tests `./dev release-check` in a repository whose ./dev only records its arguments."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
DRIVER = """set -euo pipefail
root=$PWD
say() { echo "$*" >&2; }
die() { say "$1"; exit "${2:-1}"; }
need() { :; }
source "$0"
do_release-check "$@"
"""


class ReleaseCheck(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.top / ".gitignore").write_text("build\n")
        (self.top / "dev").write_text('#!/bin/sh\necho "$*" >>build/calls\ntest "$1" != arm64\n')
        subprocess.run("chmod +x dev && git init -q && git add . && git -c user.name=test "
                       "-c user.email=test@example.com -c commit.gpgsign=false commit -qm test",
                       shell=True, cwd=self.top, check=True)

    def check(self, *arguments):
        """Returns the exit code, and each part's result."""
        script = PROJECT / "tools/scripts/release_check.sh"
        done = subprocess.run(["bash", "-c", DRIVER, script, *arguments], cwd=self.top, text=True,
                              capture_output=True)
        rows = done.stdout.splitlines()[1:]
        return done.returncode, dict(re.split(r"  +", row)[:2] for row in rows)

    def test_a_failed_part_fails_the_command_and_the_later_parts_still_run(self):
        code, table = self.check()
        self.assertEqual((code, table.pop("arm64"), set(table.values())), (1, "FAILED", {"passed"}))

    def test_one_part_runs_alone_and_the_table_keeps_earlier_results(self):
        self.check("arm64")
        code, table = self.check("digests")
        self.assertEqual((code, table["arm64"], table["digests"], table["clang"]),
                         (0, "FAILED", "passed", "not run"))
        self.assertEqual((self.top / "build/calls").read_text(), "arm64\ndigests\n")

    def test_a_changed_or_new_file_outdates_the_results(self):
        for name in ".gitignore", "new.cpp":
            self.assertEqual(self.check("digests")[1]["digests"], "passed")
            (self.top / name).write_text("build\nchanged\n")
            self.assertEqual(self.check("--table")[1]["digests"], "outdated")

    def test_adding_the_checked_files_to_git_keeps_the_results(self):
        (self.top / "new.cpp").touch()
        self.check("digests")
        subprocess.run(["git", "add", "."], cwd=self.top, check=True)
        self.assertEqual(self.check("--table")[1]["digests"], "passed")

    def test_an_unknown_part_is_refused_before_any_part_runs(self):
        self.assertEqual(self.check("digests", "digest"), (64, {}))
        self.assertFalse((self.top / "build").exists())

    def test_the_nightly_workflow_has_every_part_but_the_packages(self):
        workflow = (PROJECT / ".github/workflows/nightly.yml").read_text()
        parts = re.findall(r"\w+", re.search(r"part: \[([^]]*)]", workflow)[1])
        self.assertEqual([*parts, "packages"], list(self.check("--table")[1]))


unittest.main()
