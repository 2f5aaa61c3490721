#!/usr/bin/python3
"""cpu_test.py LOCKSTEP SUBJECT: spin loops, the cycle counter and hardware random numbers."""
import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP, SUBJECT = sys.argv.pop(1), sys.argv.pop(1)


def lockstep(directory, verb, use, *options):
    command = [LOCKSTEP, verb, f"{SUBJECT} {use}", "--json", "-q", *options]
    return json.loads(subprocess.run(command, cwd=directory, stdout=subprocess.PIPE).stdout)


class Cpu(unittest.TestCase):
    def results(self, use, seed=1):
        """Returns what each of two nodes saw, which must be the same in two processes."""
        runs = set()
        for _ in range(2):
            with tempfile.TemporaryDirectory() as directory:
                run = lockstep(directory, "run", use, "--clients", "2", "--seed", str(seed),
                               "--duration", "2s", "-o", "out")
                self.assertNotIn("differ", str(run))
                logs = "".join(map(Path.read_text, sorted(Path(directory).glob("out/node.*"))))
                runs.add((run["digest"], *map(int, re.findall(r"result=(\d+)", logs))))
        self.assertEqual([len(run) for run in runs], [3], runs)
        return runs.pop()[1:]

    def test_threads_that_spin_take_turns(self):
        self.assertEqual(self.results("spin"), (9, 9))

    def test_a_loop_that_polls_under_a_lock_lets_others_take_it(self):
        self.assertEqual(self.results("mutex") + self.results("spinlock"), (3, 3, 3, 3))

    def test_a_signal_reaches_a_thread_that_spins(self):
        self.assertEqual(self.results("signal"), (1, 1))

    def test_a_loop_that_changes_memory_is_not_interrupted(self):
        self.assertEqual(self.results("count"), (0, 0))

    def test_a_calibration_ends(self):
        self.assertLess(max(self.results("calibrate")), 1e7)

    def test_the_cycle_counter_follows_simulated_time(self):
        self.assertAlmostEqual(self.results("cycles")[0], 2e9, delta=2e7)

    def test_hardware_random_numbers_depend_on_the_node_and_the_seed(self):
        self.assertEqual(len({*self.results("random"), *self.results("random", seed=2)}), 4)

    def test_data_that_looks_like_an_instruction_is_unchanged(self):
        self.assertEqual(self.results("lookalikes")[0], 0x20e2c148310f)

    def test_a_killed_child_does_not_race_with_its_parent(self):
        self.assertEqual(self.results("kill"), (20, 20))

    def test_runs_that_differ_end_the_dry_run_and_the_test(self):
        with tempfile.TemporaryDirectory() as directory:
            dry_run = lockstep(directory, "test", "generated", "--dry-run")
            test = lockstep(directory, "test", "generated")
        for result in dry_run, test:
            self.assertEqual(result["status"], "unknown")
            self.assertIn("differ", result["summary"])
        self.assertEqual(test["runs"], 1)


if __name__ == "__main__":
    lacks_sandbox = subprocess.run(["unshare", "-Urmpf", "--mount-proc", "true"]).returncode != 0
    if lacks_sandbox and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "0") == "0":
        print("skipped: needs user namespaces")
        sys.exit(77)
    unittest.main()
