#!/usr/bin/python3
"""Tests the real table of parts, in a repository whose ./dev only records its arguments."""

import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

from small_repository import SmallRepository

PROJECT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(PROJECT / "tools/scripts"))
from release_parts import (  # noqa: E402
    NEEDED_BY_NO_PART, PARTS, RESULTS, SEARCHES, THREAD_TESTS, matches)

FAKE_DEV = '#!/bin/sh\necho "$*" >>build/calls\ntest ! -e "build/fail-$1"\n'


def parts_that_need(path):
    return {part.name for part in PARTS + SEARCHES if matches(path, part.inputs)}


def labels_of(part):
    return {label for labels in re.findall(r"--only (\S+)", " ".join(part.commands))
            for label in labels.split(",")}


class Inputs(unittest.TestCase):
    def tracked_files(self):
        done = subprocess.run(["git", "ls-files", "-z"], cwd=PROJECT, text=True,
                              capture_output=True)
        if done.returncode != 0:
            self.skipTest("the sources are not a git clone")
        return [path for path in done.stdout.split("\0") if (PROJECT / path).is_file()]

    def test_each_file_is_an_input_of_a_part_or_is_listed_as_needed_by_none(self):
        wrong = [path for path in self.tracked_files()
                 if any(matches(path, part.inputs) for part in PARTS)
                 == matches(path, NEEDED_BY_NO_PART)]
        self.assertEqual(wrong, [], "correct tools/scripts/release_parts.py")

    def test_a_page_that_a_test_reads_outside_the_manuals_part_is_an_input_of_another_part(self):
        page = re.compile(r'(?:"/docs/|DOCS / ")([\w/-]+\.md)"')
        manual = ("tests/architecture/", "tests/browser/", "tests/docs/")
        pages = {f"docs/{name}" for path in self.tracked_files()
                 if re.fullmatch(r"tests/.*\.(.pp|py)", path) and not path.startswith(manual)
                 for name in page.findall((PROJECT / path).read_text(errors="replace"))}
        self.assertIn("docs/verdicts.md", pages)
        self.assertEqual([path for path in pages if parts_that_need(path) <= {"manual"}], [])

    def test_the_results_are_no_input(self):
        self.assertEqual(parts_that_need(RESULTS), set())

    def test_only_the_manuals_part_runs_the_labels_that_read_the_readme(self):
        readers = [part.name for part in PARTS + SEARCHES
                   if labels_of(part) & {"architecture", "browser", "docs"}]
        self.assertEqual(readers, ["manual"])

    def test_each_suite_for_the_thread_sanitizer_exists(self):
        sources = "".join(path.read_text() for path in PROJECT.glob("tests/**/*_test.cpp"))
        suites = set(re.findall(r"(?m)^TEST(?:_F|_P)?\((\w+),", sources))
        self.assertEqual({re.split("[./]", name)[-1] for name in THREAD_TESTS} - suites, set())

    def test_the_release_build_runs_every_label(self):
        cmake = "".join((PROJECT / "tests" / name).read_text()
                        for name in ("CMakeLists.txt", "sdk/tests.cmake"))
        label = r"(?m)^ *lockstep_(?:test\(|(?:script|command)_test\(\S+\s+)(\w+)"
        labels = set(re.findall(label, cmake))
        self.assertIn("core", labels)
        for part in PARTS:
            if any("--preset release" in command for command in part.commands):
                labels -= labels_of(part)
        self.assertEqual(labels, set())


class Commands(SmallRepository):
    def setUp(self):
        super().setUp()
        for name in ".ci", "build", "core", "cli":
            (self.top / name).mkdir(parents=True)
        (self.top / ".gitignore").write_text("build\n")
        (self.top / "README.md").touch()
        (self.top / "core/outcome.hpp").touch()
        (self.top / "dev").write_text(FAKE_DEV)
        (self.top / "dev").chmod(0o755)
        self.commit()

    def dev(self, *arguments):
        return subprocess.run([PROJECT / "tools/scripts/release_check.py", *arguments],
                              cwd=self.top, text=True, capture_output=True)

    def check(self, *names):
        return self.dev("release-check", *names).returncode

    def named(self, result):
        """The parts and searches that the table shows with this result."""
        table = self.dev("release-check", "--table").stdout
        return set(re.findall(rf"(?m)^(\S+) +{result}\b", table))

    def calls(self):
        """The calls of ./dev since the last look."""
        file = self.top / "build/calls"
        calls = file.read_text().splitlines() if file.exists() else []
        file.unlink(missing_ok=True)
        return calls

    def record(self, name):
        return json.loads((self.top / RESULTS).read_text())[name]

    def test_later_parts_run_after_a_failure_and_the_next_check_repeats_only_that_part(self):
        (self.top / "build/fail-workflows").touch()
        self.assertEqual(self.check(), 1)
        self.assertEqual(self.named("FAILED"), {"workflows"})
        self.assertEqual(self.named("not run"), {search.name for search in SEARCHES})
        (self.top / "build/fail-workflows").unlink()
        self.calls()
        self.assertEqual((self.check(), self.calls()), (0, ["workflows"]))
        self.assertEqual((self.check(), self.calls()), (0, []))

    def test_a_change_to_the_readme_outdates_only_the_manuals_part(self):
        self.check()
        self.dev("long-search", *(search.name for search in SEARCHES))
        (self.top / "README.md").write_text("changed\n")
        self.assertEqual(self.named("outdated"), {"manual"})
        self.assertEqual(len(self.named("passed")), len(PARTS + SEARCHES) - 1)

    def test_a_new_changed_or_deleted_input_outdates_the_parts_that_need_it(self):
        header = self.top / "core/outcome.hpp"
        for change, outdated in (((self.top / "cli/new.cpp").touch, {"includes"}),
                                 (lambda: header.write_text("changed\n"), {"includes", "arm64"}),
                                 (header.unlink, {"includes", "arm64"})):
            self.check("includes", "arm64", "workflows")
            change()
            self.assertEqual(self.named("outdated"), outdated)

    def test_a_named_part_runs_alone_even_if_it_has_passed(self):
        self.check("arm64")
        self.check("arm64")
        self.assertEqual(self.calls(), ["arm64", "arm64"])

    def test_a_new_clone_has_the_results_of_changes_that_were_committed_later(self):
        (self.top / "core/new.cpp").touch()
        self.check("arm64")
        self.assertRegex(self.record("arm64")["commit"], "-dirty$")
        self.assertEqual(self.git("diff", "--cached"), "")
        self.commit()
        self.continue_in_shallow_clone()
        self.assertEqual(self.named("passed"), {"arm64"})

    def test_an_outdated_search_still_shows_the_commit_of_its_last_run(self):
        self.assertEqual(self.dev("long-search", "stacks").returncode, 0)
        commit = self.git("rev-parse", "--short=8", "HEAD").strip()
        (self.top / "core/new.cpp").touch()
        self.commit()
        self.assertRegex(self.dev("long-search", "--table").stdout,
                         rf"(?m)^stacks +outdated +1 +{commit}$")

    def test_a_part_that_tests_a_clone_does_not_pass_uncommitted_inputs(self):
        (self.top / "core/new.cpp").touch()
        self.assertEqual((self.check("clone"), self.calls()), (1, []))

    def test_a_wrong_name_or_option_is_refused_before_any_part_runs(self):
        for arguments in (("release-check", "arm64", "arm"), ("release-check", "--tabel"),
                          ("long-search",), ("long-search", "asan")):
            self.assertEqual((self.dev(*arguments).returncode, self.calls()), (64, []))

    def test_a_long_search_is_refused_with_a_command_that_works(self):
        for name in "accuracy", "stacks", "fuzz":
            done = self.dev("release-check", name)
            self.assertEqual(done.returncode, 64)
            suggestion = done.stderr.split("./dev ")[1].split()
            self.assertEqual(self.dev(*suggestion, "--table").returncode, 0)

    def test_damaged_results_are_refused_and_kept(self):
        (self.top / RESULTS).write_text("<<<<<<< HEAD\n")
        self.assertEqual((self.check("arm64"), self.calls()), (64, []))
        self.assertEqual((self.top / RESULTS).read_text(), "<<<<<<< HEAD\n")

    def test_a_nightly_job_runs_the_part_or_search_of_its_name(self):
        jobs = json.loads(self.dev("release-check", "--nightly").stdout)
        commands = {job["name"]: job["command"] for job in jobs}
        for name in "asan", "stacks":
            self.dev(*commands[name].split()[1:])
        self.assertEqual(self.named("passed"), {"asan", "stacks"})


unittest.main()
