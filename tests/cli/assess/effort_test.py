#!/usr/bin/python3
"""effort_test.py LOCKSTEP [TEST...]: a test answers early, and avoids work that shows nothing."""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import tomllib
import unittest
from pathlib import Path

LOCKSTEP = sys.argv.pop(1)
PYTHON = "/usr/bin/python3 -S "


class Case(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.app, self.cache = self.top / "app", self.top / "cache"
        shutil.copytree(Path(__file__).parent / "workers", self.app)

    def start(self, *arguments, stderr=subprocess.PIPE, **variables):
        process = self.enterContext(subprocess.Popen(
            [LOCKSTEP, *arguments], cwd=self.app, text=True, stdout=subprocess.PIPE,
            stderr=stderr,
            env={"PATH": "/usr/bin:/bin", "LOCKSTEP_CACHE": self.cache, **variables}))
        self.addCleanup(process.kill)
        return process

    def start_test(self, target, *options, **variables):
        return self.start("test", target, "-j1", "--findings", "none", *options, **variables)


class Answer(Case):
    def test_a_dry_run_lists_the_reported_locks(self):
        test = self.start_test(PYTHON + "semaphore.py 2 5", "--dry-run", "--json")
        self.assertRegex(json.load(test.stdout)["locks"][0], r"reported.: \d+ holds by \d+ clients")

    def test_a_bug_and_its_cause_come_before_the_search_ends(self):
        # A bug that needs no fault would end the search, and this one needs a crash.
        test = self.start_test(PYTHON + "semaphore.py 3 1e9 3", "--json")
        lines = (line for line in test.stderr if line.startswith("BUG"))
        self.assertRegex(next(lines), "^BUG found: ")
        cause = next(lines)
        test.terminate()
        result = json.load(test.stdout)
        self.assertEqual(cause, f"BUG cause: {result['findings'][0]['cause']}\n")
        self.assertIn("partition", result["not_tested"])

    def test_an_invariant_that_never_passes_is_not_announced(self):
        (self.app / "lockstep.toml").write_text(f"""duration = "2s"
            services.redis = "redis"
            app = {{ command = "{PYTHON}semaphore.py 1 5", replicas = 2 }}
            invariant = [{{ command = "false" }}]""")
        report, messages = self.start_test(".", "--faults", "none").communicate()
        self.assertRegex(report, "^UNKNOWN.*invariant")
        self.assertNotIn("BUG", messages)

    def test_an_interrupted_test_remembers_that_the_invariant_has_passed_its_control(self):
        (self.app / "count.py").write_text("""if True:
            import time
            from tiny_redis import connect
            call = connect("redis")
            call("INCR", "replicas")
            while not time.sleep(0.2):
                call("INCR", "rounds")""")
        (self.app / "lockstep.toml").write_text(f"""duration = "2s"
            services.redis = "redis"
            app = {{ command = "{PYTHON}count.py", replicas = 2 }}
            invariant = [{{ redis = "GET replicas", equals = 1 }}]""")
        test = self.start_test(".", "--quick")
        next(line for line in test.stderr if line.startswith("BUG found"))
        test.terminate()
        report, messages = test.communicate()
        self.assertRegex(report, "^BUG")
        self.assertNotIn("may be wrong", " ".join((report + messages).split()))

    def test_a_limit_with_a_unit_causes_a_warning(self):
        test = self.start_test("redlock", "--runs", "1", LOCKSTEP_MAX_COPIES_MB="2G",
                               LOCKSTEP_MAX_CACHE_MB="2048")
        self.assertEqual(re.findall(r"(\w+) is ignored", test.communicate()[1]),
                         ["LOCKSTEP_MAX_COPIES_MB"])

    def test_progress_names_the_phase_during_the_first_run(self):
        test = self.start_test(PYTHON + "-c 'sum(range(10**12))'")
        self.assertEqual(test.stderr.readline(),
                         "0 runs, 0 bugs, 0 risks, preparing and observing\n")


class Work(Case):
    def test_java_gets_the_quick_compiler_before_its_own_options(self):
        def arguments(*options):
            self.start("run", ".", "-o", "out", *options).communicate()
            return re.findall("<(.*)>", (self.app / "out/node.app-1.log").read_text())[0]
        (self.app / "java").write_text('#!/bin/sh\necho "<$*>"\nsleep 9')
        (self.app / "java").chmod(0o755)
        (self.app / "lockstep.toml").write_text(
            'duration = "2s"\nsettle = "0s"\napp = { command = "./java -Xint App", replicas = 1 }')
        self.assertRegex(arguments(), "^-XX:TieredStopAtLevel=1 .* -Xint App$")
        self.assertEqual(arguments("--set", "quick_jit=false"), "-Xint App")

    def test_a_cause_that_is_not_shown_costs_no_run(self):
        def report_and_runs(*options):
            log = tempfile.mkdtemp(dir=self.top)
            test = self.start_test(PYTHON + "semaphore.py 1 2", "--faults", "pause", "--clients",
                                   "2", "--accept", "risks", *options, LOCKSTEP_SYSCALL_LOG=log)
            return test.communicate()[0], len(os.listdir(log))
        brief, full = report_and_runs(), report_and_runs("--junit", "junit.xml")
        self.assertRegex(brief[0], r"1\s+risk\s+accepted")
        self.assertEqual(brief[0], full[0])
        self.assertLess(brief[1], full[1])

    def servers_with_faults(self, key, fault="connection-reset"):
        (self.app / "five.py").write_text(f"""if True:
            import time
            from tiny_redis import connect, say
            servers = [connect(f"redis-{{n}}") for n in range(1, 6)]
            while not time.sleep(0.6):
                if servers[0]("SET", "job", 1, "NX", "PX", 900):
                    say("holds")
                    say("releases")
                for letter, call in zip("abcde", servers):
                    call("INCR", {key})""")
        test = self.start_test(PYTHON + "five.py", "--service", "redis:5", "--clients", "2",
                               "--faults", fault, "--json")
        return sorted(set(re.findall(r"sends INCR \S+ to redis-(\d)", test.communicate()[0])))

    def test_a_broadcast_has_faults_before_it_after_a_minority_and_after_a_majority(self):
        self.assertEqual(self.servers_with_faults("'total'"), list("134"))

    def test_a_client_crashes_at_every_position_of_a_broadcast(self):
        self.assertEqual(self.servers_with_faults("'total'", "client-crash"), list("12345"))

    def test_each_shard_has_faults(self):
        self.assertEqual(self.servers_with_faults("letter"), list("12345"))

    def test_each_of_several_services_is_restarted_whatever_its_name(self):
        def trials_at_a_hold(*names):
            (self.app / "all.py").write_text(f"""if True:
                import contextlib, time
                from tiny_redis import connect, say
                while not time.sleep(1):
                    with contextlib.suppress(Exception):
                        for name in {names}:
                            connect(name)("INCR", "total")
                    say("holds")
                    say("releases")""")
            (self.app / "lockstep.toml").write_text(
                f'duration = "5s"\napp = {{ command = "{PYTHON}all.py", replicas = 1 }}\n'
                + "".join(f'services.{name} = "redis"\n' for name in names))
            test = self.start_test(".", "--faults", "state-loss", "--clients", "1", "--json")
            return json.loads(test.communicate()[0])["coverage"]["made_trials"]
        self.assertEqual(trials_at_a_hold("a1", "a2", "a3"), 6)
        self.assertEqual(trials_at_a_hold("a", "b", "c"), 6)


class Loads(Case):
    def write(self, paths, invariant=""):
        (self.app / "lockstep.toml").write_text(
            'duration = "3s"\nsettle = "0s"\nservices.redis = "redis"\n'
            f'app = {{ command = "{PYTHON}endpoints.py", replicas = 2, ready.port = 8000 }}\n'
            + "".join(f'[[load]]\npost = "/{path}"\nconcurrency = 2\ninterval = "200ms"\n'
                      for path in paths.split())
            + '[[invariant]]\nredis = "GET bad:left"\nequals.redis = "GET bad:right"\n'
            + invariant)

    def loads_of_bug(self):
        """Only the endpoint bad/split has a bug, which needs a crash."""
        test = self.start_test(".", "--faults", "client-crash", "--quick", "-o", "out")
        self.assertRegex(test.communicate()[0], "^BUG")
        saved = tomllib.loads((self.app / "out/finding.data-damage.toml").read_text())
        self.assertEqual([fault["kind"] for fault in saved["faults"]], ["client-crash"])
        return saved["programs"]["only_loads"]

    def test_a_fault_runs_without_the_loads_that_use_other_data(self):
        self.write("bad/split a/set a/set a/set")
        self.assertEqual(self.loads_of_bug(), [1])

    def test_a_load_that_shares_a_key_is_a_rival(self):
        self.write("bad/split a/set a/set a/set bad/split")
        self.assertEqual(self.loads_of_bug(), [1, 5])

    def test_a_load_that_one_invariant_relates_is_a_rival(self):
        self.write("bad/split b/set b/set b/set a/set",
                   '[[invariant]]\nredis = "GET bad:left"\nat_least.redis = "GET a:left"')
        self.assertEqual(self.loads_of_bug(), [1, 5])

    def test_an_invariant_that_needs_another_load_is_not_accused(self):
        self.write("bad/set bad/set bad/set d/split e/set",
                   '[[invariant]]\nredis = "GET d:left"\nat_least = 5')
        test = self.start_test(".", "--faults", "client-crash", "--json")
        result = json.loads(test.communicate()[0])
        self.assertEqual(result["status"], "pass")
        self.assertIn("loads with unrelated data", " ".join(result["not_tested"]))
        self.assertIn("MSET bad:left", json.dumps(result["coverage"]))

    def test_a_dry_run_counts_the_experiments_and_warns_of_a_load_that_never_succeeds(self):
        self.write("bad/split bad/refuse")
        report = " ".join(self.start_test(".", "--dry-run").communicate()[0].split())
        self.assertRegex(report, r"about \d+ experiments on \d+ overlaps? of requests, which take")
        self.assertIn("load 2 (POST /bad/refuse) never succeeds", report)

    def test_only_a_program_that_loads_its_code_in_the_first_request_is_warmed_up(self):
        def is_warmed_up(modules):
            for n in range(modules):
                (self.app / f"view{n}.py").touch()
            self.write("bad/split")
            self.start_test(".", "--faults", "client-crash", "--quick", "-o", "out").communicate()
            saved = tomllib.loads((self.app / "out/finding.data-damage.toml").read_text())
            return saved["programs"].get("warm_up", False)
        self.assertFalse(is_warmed_up(0))
        self.assertTrue(is_warmed_up(60))

    def test_a_load_that_does_not_exist_is_refused(self):
        self.write("bad/set")
        output = self.start("run", ".", "--set", "active_loads=2").communicate()
        self.assertIn("numbers from 1 to 1", " ".join("".join(output).split()))


@unittest.skipUnless(os.uname().machine == "x86_64", "copies need an x86-64 CPU")
class Copies(Case):
    def start_slow_worker(self, *options, **variables):
        (self.app / "slow.py").write_text("sum(range(15_000_000))\nimport semaphore")
        return self.start_test(f"{PYTHON}{self.app}/slow.py 1 2", "--clients", "2",
                               *options, **variables)

    def test_they_do_not_change_the_report(self):
        (copied, said), (fresh, why) = (
            self.start_slow_worker("--faults", "state-loss", "-v",
                                   LOCKSTEP_MAX_COPIES_MB=limit).communicate()
            for limit in ("500", "1"))
        self.assertRegex(said, r"client-2 started from a copy \d+ times")
        self.assertIn("client-2 always started afresh: its copy does not fit", why)
        self.assertRegex(copied, "^RISK")
        self.assertEqual(copied.splitlines()[:-1], fresh.splitlines()[:-1])

    def test_no_process_is_left_after_a_signal(self):
        def has_processes():
            return subprocess.run(f"grep -qs '{self.app}/[s]low' /proc/[0-9]*/cmdline",
                                  shell=True).returncode == 0
        for number in signal.SIGINT, signal.SIGKILL:
            # A pipe gets progress so rarely that a fast machine finishes the search first.
            reader, terminal = os.openpty()
            test = self.start_slow_worker(stderr=terminal)
            os.close(terminal)
            next(line for line in self.enterContext(open(reader)) if ", testing " in line)
            self.assertTrue(has_processes())
            test.send_signal(number)
            test.communicate()
            while has_processes():
                time.sleep(0.05)


class Cache(Case):
    def setUp(self):
        super().setUp()
        for n in range(30):
            (self.app / f"part{n}.py").write_text(f"VALUE = 'old' # {n}\nBULK = '{'x' * 11000}'")
        (self.app / "main.py").write_text("""if True:
            import sys, time
            compiled = []
            sys.addaudithook(lambda event, _: event == "compile" and compiled.append(1))
            parts = [__import__(f"part{n}") for n in range(30)]
            print("compiled", len(compiled), parts[0].VALUE)
            while True: time.sleep(0.02)""")
        (self.app / "lockstep.toml").write_text(
            'duration = "2s"\nsettle = "0s"\n'
            f'app = {{ command = "{PYTHON}main.py", replicas = 1 }}')

    def run_once(self, *options, target=".", **variables):
        """Returns what the program printed, and the digest."""
        out = self.top / "out"
        run = self.start("run", target, "--json", "-o", out, *options, **variables)
        printed = run.communicate()
        return (re.findall("compiled.*", (out / "node.app-1.log").read_text())[0],
                re.findall(r'"digest": ?"(\w+)"', printed[0])[0])

    def entries(self):
        return set(self.cache.glob("bytecode/*/*/files"))

    def add_entry(self, name):
        before = self.entries()
        self.run_once("--set", f"env=NAME={name}", LOCKSTEP_MAX_CACHE_MB="1")
        return self.entries() - before

    def test_bytecode_is_compiled_once_and_the_state_of_the_cache_changes_no_run(self):
        files = set(self.app.rglob("*"))
        first = self.run_once()
        self.assertEqual(first[0], "compiled 0 old")
        self.assertEqual(self.run_once(), first)
        self.assertEqual(len(self.entries()), 1)
        (self.app / "part0.py").write_text("VALUE = 'new'")
        edited = self.run_once()
        self.assertEqual(edited[0], "compiled 0 new")
        shutil.rmtree(self.cache)
        self.assertEqual(self.run_once(), edited)
        self.assertEqual(set(self.app.rglob("*")), files)

    def test_the_entry_that_was_unused_for_longest_is_dropped(self):
        first, second = self.add_entry("a"), self.add_entry("b")
        self.assertEqual(self.entries(), first | second)
        self.add_entry("a")
        third = self.add_entry("c")
        self.assertEqual(self.entries(), first | third)

    def test_the_entry_of_a_running_process_stays(self):
        self.add_entry("a")
        [used] = self.entries()
        last_use = used.parent.stat().st_mtime_ns
        other = self.start("run", ".", "--set", "env=NAME=a", "--duration", "10h")
        while used.parent.stat().st_mtime_ns == last_use:
            self.assertRaises(subprocess.TimeoutExpired, other.wait, 0.05)
        self.run_once(LOCKSTEP_MAX_CACHE_MB="0")
        self.assertIn(used, self.entries())
        other.kill()
        other.communicate()
        self.run_once("--set", "env=NAME=b", LOCKSTEP_MAX_CACHE_MB="0")
        self.assertNotIn(used, self.entries())


if __name__ == "__main__":
    unittest.main()
