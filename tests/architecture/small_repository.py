"""A test case with an empty git repository in a temporary directory."""

import subprocess
import tempfile
import unittest
from pathlib import Path


class SmallRepository(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory())) / "origin"
        self.top.mkdir()
        self.git("init")

    def git(self, *arguments):
        settings = "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false"
        return subprocess.run(["git", *settings.split(), *arguments], cwd=self.top, text=True,
                              check=True, capture_output=True).stdout

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "-m", "test")
        return self.git("rev-parse", "HEAD")

    def continue_in_shallow_clone(self):
        self.git("clone", "--depth=1", self.top.as_uri(), "../clone")
        self.top = self.top.with_name("clone")
