"""Runs Lockstep in a temporary project. The script's first argument is the program."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = os.path.abspath(sys.argv.pop(1))


class ProjectCase(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        self.variables = {"PATH": f"{self.top}/bin:/usr/bin", "HOME": str(self.top)}
        for engine in "docker", "podman":  # No test may reach a real one.
            self.mock(engine, "exit 1")

    def write(self, name, text):
        path = self.top / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def mock(self, tool, script):
        self.write(f"bin/{tool}", "#!/bin/bash\n" + script).chmod(0o755)

    def start(self, *arguments):
        process = self.enterContext(subprocess.Popen(
            [LOCKSTEP, *arguments], cwd=self.top, env=self.variables, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(process.kill)
        return process

    def lockstep(self, *arguments):
        return self.start(*arguments).communicate()[0]

    def run_file(self, text, *options):
        (self.top / "lockstep.toml").write_text('duration = "3s"\nsettle = "0s"\n' + text)
        shutil.rmtree(self.top / "out", ignore_errors=True)  # An old log would hide a failure.
        return self.lockstep("run", ".", "-o", "out", *options)

    def output_of(self, text, node="app-1", *options):
        """Runs the deployment, and returns what the node printed."""
        printed = self.run_file(text, *options)
        log = self.top / f"out/node.{node}.log"
        self.assertTrue(log.exists(), printed)
        return [line.partition(" ")[2] for line in log.read_text().splitlines()]
