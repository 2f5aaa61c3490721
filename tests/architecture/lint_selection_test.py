#!/usr/bin/python3
"""Tests which files `./dev lint` gives to each linter, in a small repository with fake linters."""

import shutil
import subprocess
import unittest
from pathlib import Path

from small_repository import SmallRepository

SCRIPTS = Path(__file__).resolve().parents[2] / "tools/scripts"
DRIVER = """set -euo pipefail
shopt -s inherit_errexit
root=$PWD
say() { :; }
die() { echo "$1" >&2; exit "${2:-1}"; }
need() { :; }
source tools/scripts/lint.sh
shellcheck() { :; }
clang-format-19() { printf '%s\\n' "${@:3}" >build/formatted; }
tidy() { printf '%s\\n' "$@" >build/tidied; }
do_lint "$@"
"""
EXEMPT = {
    "core/old.hpp": "",
    "core/old_middle.hpp": '#include "core/old.hpp"\n',
    "core/old.cpp": '#include "core/old.hpp"\n',
    "include/lockstep/public.hpp": "",
    "formats/history.proto": "",
}
CHECKED = {
    "sim/new.hpp": '#include "core/old_middle.hpp"\n',
    "sim/user.cpp": '#include "new.hpp"\n',
    "sim/plugin.cpp": "#include <lockstep/public.hpp>\n",
    "sim/reader.cpp": '#include "formats/history.pb.h"\n',
    "sim/alone.cpp": "#include <string>\n",
}


class Selection(SmallRepository):
    def setUp(self):
        super().setUp()
        self.write({".gitignore": "build\n", ".ci/moved": "", ".clang-tidy": "", **EXEMPT})
        (self.top / "tools/scripts").mkdir(parents=True)
        for name in "lint.sh", "include_graph.py":
            shutil.copy(SCRIPTS / name, self.top / "tools/scripts")
        self.write({".ci/release": self.commit(), **CHECKED})
        self.write({".ci/last-release": self.commit()})
        self.commit()

    def write(self, files):
        for name, text in files.items():
            (self.top / name).parent.mkdir(parents=True, exist_ok=True)
            with open(self.top / name, "a") as file:
                file.write(text)

    def change(self, *names):
        self.write(dict.fromkeys(names, "// changed\n"))

    def lint(self, *arguments):
        shutil.rmtree(self.top / "build", ignore_errors=True)
        return subprocess.run(["bash", "-c", DRIVER, "dev", *arguments], cwd=self.top,
                              capture_output=True).returncode

    def files_in(self, name):
        listing = self.top / "build" / name
        return set(listing.read_text().split()) if listing.exists() else set()

    def tidied(self, *arguments):
        self.assertEqual(self.lint(*arguments), 0)
        return self.files_in("tidied")

    def test_only_clang_tidy_skips_untouched_files_even_if_its_settings_change(self):
        self.change(".clang-tidy")
        self.assertEqual(self.tidied(), set())
        self.assertEqual(self.files_in("formatted"), set(CHECKED))

    def test_committed_uncommitted_and_untracked_changes_are_selected(self):
        self.change("sim/alone.cpp")
        self.commit()
        self.change("sim/user.cpp", "sim/untracked.cpp")
        self.assertEqual(self.tidied(), {"sim/alone.cpp", "sim/user.cpp", "sim/untracked.cpp"})

    def test_an_exempt_header_selects_its_indirect_users_unless_they_are_exempt(self):
        self.change("core/old.hpp", "core/old.cpp")
        self.assertEqual(self.tidied(), {"sim/new.hpp", "sim/user.cpp"})

    def test_public_and_generated_headers_select_their_users(self):
        self.change("include/lockstep/public.hpp", "formats/history.proto")
        self.assertEqual(self.tidied(), {"sim/plugin.cpp", "sim/reader.cpp"})

    def test_all_selects_every_file_that_is_not_exempt(self):
        self.assertEqual(self.tidied("--all"), set(CHECKED))

    def test_a_named_file_is_selected_although_it_is_untouched(self):
        self.assertEqual(self.tidied("sim/alone.cpp"), {"sim/alone.cpp"})

    def test_a_shallow_clone_fetches_both_releases(self):
        self.change("sim/alone.cpp")
        self.commit()
        self.continue_in_shallow_clone()
        self.assertEqual(self.tidied(), {"sim/alone.cpp"})

    def test_a_missing_release_or_an_unknown_option_is_an_error(self):
        self.assertEqual(self.lint("--al"), 64)
        (self.top / ".ci/last-release").write_text("1" * 40)
        self.assertEqual(self.lint(), 1)


unittest.main()
