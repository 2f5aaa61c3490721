#!/usr/bin/python3 -B
"""first_lock_test.py LOCKSTEP COMPILER [FLAG...]: follows docs/guide/first-lock.md to the fix."""

import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = Path(sys.argv[1]).resolve()
COMPILER = sys.argv[2:]
DOCS = Path(__file__).resolve().parents[2] / "docs"


class FirstLock(unittest.TestCase):
    def paste(self, command, code):
        words = [LOCKSTEP, *shlex.split(command)[1:]]
        ran = subprocess.run(words, cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(ran.returncode, code, f"{command}\n{ran.stdout}{ran.stderr}")
        return ran.stdout.replace("\\\n", "")

    def build(self):
        """Other tests build the project with CMake, which takes much longer."""
        (self.folder / "build").mkdir(exist_ok=True)
        words = ["-std=c++20", "-fPIC", "-shared", "mine.cpp", "-o", "build/libmine.so"]
        subprocess.run(COMPILER + words, cwd=self.folder, check=True)

    def apply_the_guides_fix(self):
        guide = (DOCS / "guide/first-lock.md").read_text()
        script, call = re.findall("```cpp\n(.*?)```", guide, re.S)[:2]
        source = self.folder / "mine.cpp"
        text = source.read_text().replace("// BUG", script + "// BUG")
        source.write_text(re.sub('.*"DEL".*\n.*\n', call, text))

    def test_the_workflow_fails_until_the_fix_and_printed_commands_work(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.paste("lockstep new lock mine --on redis", 0)
        self.folder /= "mine"
        workflow = (self.folder / ".github/workflows/lockstep.yml").read_text()
        [step] = re.findall("run: (lockstep .*)", workflow)
        self.assertRegex(step, "^lockstep test ")
        self.assertNotIn("EXPECT_LOCK_VIOLATION", (self.folder / "mine_test.cpp").read_text())
        self.build()
        self.assertRegex(self.paste(step + " --quick", 1), "^BUG")
        self.paste("lockstep test --plugin build/libmine.so mine --quick -o report", 1)
        self.assertIn(f".toml --plugin {self.folder.resolve()}/build/libmine.so<",
                      (self.folder / "report/index.html").read_text())

        self.apply_the_guides_fix()
        self.build()
        self.assertRegex(self.paste(step + " --quick", 0), "^PASS")

        risk = self.paste("lockstep test --plugin build/libmine.so mine --quick --faults pause", 1)
        self.assertRegex(risk, "^RISK")
        commands = re.findall("  (lockstep .*)", risk)
        for command in commands:
            self.assertEqual(command.count("--plugin build/libmine.so"), 1, command)
        [fix] = [command for command in commands if "fence-all" in command]
        self.paste(fix + " --quick", 0)

    def test_the_guide_is_listed_among_the_tutorials(self):
        tutorials = (DOCS / "README.md").read_text().split("## Tutorials")[1].split("##")[0]
        self.assertIn("guide/first-lock.md", tutorials)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
