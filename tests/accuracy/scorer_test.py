#!/usr/bin/python3
"""Tests bench/accuracy.py with prepared results, and checks that the corpus has all its answers."""

import itertools
import json
import re
import runpy
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

CORPUS = Path(__file__).resolve().parent
BENCH = CORPUS.parents[1] / "bench"
sys.path.insert(0, str(BENCH))

from accuracy_cases import read_cases  # noqa: E402
from accuracy_page import table_of, table_of_applications, write_table  # noqa: E402
from accuracy_scores import Grade, Score, application_counts_of, grade  # noqa: E402

WRONG = {"name": "wrong", "accepted": ["bug"], "statements": ["GET count", "SET count"],
         "anomalies": ["lost-update"], "mechanisms": ["no-lock"], "must_not_name": ["hits"]}


def step(request, deciding=True):
    return {"request": request, "text": "", "deciding": deciding}


def result(status="bug", **changes):
    bug = {"kind": "bug", "cause": "Lost update", "anomaly": "lost-update", "mechanism": "no-lock",
           "steps": [step("GET count"), step("SET count 1")], "found_after_cpu_ms": 1, **changes}
    return {"status": status, "summary": "", "findings": [bug] if status == "bug" else []}


class Page(unittest.TestCase):
    def test_known_generated_and_fresh_cases_are_counted_separately(self):
        rounds = [{"cases": "a", "bugs found": [1, 2]},
                  {"cases": "b", "bugs found": [3, 4], "working fix": [1, 3]}]
        known = [("bugs found", 7, 7), ("false BUG", 0, 9)]
        table = table_of(known, [("bugs found", 1, 5)], rounds)
        self.assertIn("| bugs found | 7 of 7 | 1 of 5 | 4 of 6 |", table)
        self.assertIn("| false BUG | 0 of 9 | not measured | not measured |", table)
        self.assertIn("| working fix | not measured | not measured | 1 of 3 |", table)

    def test_applications_count_false_passes_unknowns_and_reported_right_programs(self):
        wrong, right = {"accepted": ["bug", "risk"]}, {"accepted": ["pass"]}
        scores = [Score(case, grade(case, result(status))[0], status=status)
                  for case, statuses in [(wrong, "bug risk pass unknown"),
                                         (right, "pass pass pass bug risk unknown")]
                  for status in statuses.split()]
        self.assertEqual(table_of_applications(application_counts_of(scores)).splitlines()[2:],
                         ["| false PASS | 1 of 4 | 25.0% |", "| UNKNOWN | 2 of 10 | 20.0% |",
                          "| right programs reported | 2 of 6 | 33.3% |"])
        scores.append(Score(wrong, Grade.NO_RESULT))
        self.assertEqual(application_counts_of(scores)[-1], ("no result", 1, 11))

    def test_each_table_replaces_only_its_own_block(self):
        page = Path(self.enterContext(tempfile.TemporaryDirectory())) / "README.md"
        page.write_text((BENCH / "README.md").read_text())
        for mark in "accuracy", "applications":
            write_table(page, mark, f"new {mark}\n")
        for mark in "accuracy", "applications":
            self.assertIn(f"<!-- {mark} -->\nnew {mark}\n<!-- /{mark} -->", page.read_text())
        self.assertRaises(SystemExit, write_table, page, "missing", "")


class Grades(unittest.TestCase):
    def test_each_wrong_status_has_its_own_grade(self):
        self.assertEqual([grade(WRONG, result(one))[0] for one in ("pass", "risk", "unknown")],
                         [Grade.FALSE_PASS, Grade.FALSE_RISK, Grade.UNKNOWN])
        self.assertEqual(grade({"accepted": ["pass"]}, result())[0], Grade.FALSE_BUG)

    def test_a_true_cause_names_every_statement_and_makes_no_false_claim(self):
        self.assertEqual(grade(WRONG, result())[0], Grade.TRUE_CAUSE)
        for change in ({"anomaly": "write-skew"}, {"mechanism": "expired"},
                       {"cause": "Lost update of hits"},
                       {"steps": [step("GET count"), step("SET count 1", deciding=False)]}):
            self.assertEqual(grade(WRONG, result(**change))[0], Grade.FALSE_CAUSE, change)

    def test_an_unknown_cause_is_not_true_although_its_steps_fit(self):
        unknown = result(cause="The cause is not known: ...", anomaly="", mechanism="")
        self.assertEqual(grade(WRONG, unknown)[0], Grade.UNKNOWN_CAUSE)

    def test_an_expected_failure_allows_exactly_its_grade(self):
        allowed = [one for one in Grade if not Score(WRONG, one).surprise({"wrong": "false PASS"})]
        self.assertEqual(allowed, [Grade.FALSE_PASS])
        allowed = [one for one in Grade if not Score(WRONG, one).surprise({})]
        self.assertEqual(allowed, [Grade.RIGHT, Grade.TRUE_CAUSE])


class Runs(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.lockstep = self.top / "lockstep"
        self.lockstep.write_text(f"""#!/bin/sh
            echo "$2" >>'{self.top}/calls'
            cat result.json
            if rm '{self.top}'/"interrupt-$2"; then kill -INT 0; fi
            """)
        self.lockstep.chmod(0o755)
        for name in "a", "b":
            (self.top / name).mkdir()
            (self.top / name / "result.json").write_text(json.dumps(result("pass")))
            with open(self.top / "cases.toml", "a") as cases:
                cases.write(f'[[case]]\nname = "{name}"\ndirectory = "{name}"\n'
                            f'arguments = ["{name}"]\naccepted = ["pass"]\n')

    def score(self, *options):
        """Returns the exit code, and the cases that ran."""
        (self.top / "calls").write_text("")
        command = [sys.executable, BENCH / "accuracy.py", self.lockstep, "--save", "saved", "-j1"]
        done = subprocess.run([*command, "cases.toml", *options], cwd=self.top, capture_output=True,
                              start_new_session=True)
        return done.returncode, (self.top / "calls").read_text().split()

    def test_an_interrupted_run_continues_with_the_unfinished_case(self):
        (self.top / "interrupt-b").touch()
        self.assertEqual(self.score(), (130, ["a", "b"]))
        self.assertEqual(self.score(), (0, ["b"]))
        self.assertEqual(self.score(), (0, []))
        self.assertEqual(self.score("--restart"), (0, ["a", "b"]))

    def test_a_changed_program_or_build_runs_again(self):
        self.score()
        (self.top / "a/result.json").write_text(json.dumps(result()))
        self.assertEqual(self.score(), (1, ["a"]))
        self.lockstep.write_text(self.lockstep.read_text() + "\n")
        self.assertEqual(self.score(), (1, ["a", "b"]))

    def test_a_case_with_files_depends_on_no_other_file(self):
        with open(self.top / "cases.toml", "a") as cases:
            cases.write('files = ["result.json"]\n')
        self.assertEqual(self.score(), (0, ["a", "b"]))
        for name in "a", "b":
            (self.top / name / "other").touch()
        self.assertEqual(self.score(), (0, ["a"]))

    def test_the_seed_decides_a_draw(self):
        def draw(seed):
            return self.score("--restart", "--draw", "1", "--seed", str(seed))[1]

        self.assertEqual(draw(1), draw(1))
        self.assertEqual({"".join(draw(seed)) for seed in (1, 7)}, {"a", "b"})

    def test_a_mistake_in_a_case_is_refused_before_any_run(self):
        cases = (self.top / "cases.toml").read_text()
        for mistake in ("statement = ['GET']", "statements = 'GET'", "statements = ['(']",
                        "anomalies = []", "[[cases]]", cases):
            (self.top / "cases.toml").write_text(cases + mistake)
            self.assertEqual(self.score(), (1, []), mistake)

    def test_a_missing_result_or_an_empty_selection_fails(self):
        (self.top / "a/result.json").unlink()
        self.assertEqual(self.score(), (1, ["a", "b"]))
        self.assertEqual(self.score("--sample"), (1, []))


class Corpus(unittest.TestCase):
    cases = read_cases(sorted(CORPUS.glob("*/cases.toml")))
    generated = read_cases([CORPUS / "generated/cases.py"])
    algorithms = read_cases([CORPUS / "algorithms/cases.py"])

    def test_each_flaw_of_an_algorithm_has_a_case_and_a_witness(self):
        flaws = set()
        for case in self.algorithms:
            source = (case["directory"] / case["files"][0]).read_text()
            algorithm = case["name"].partition("/")[0]
            flaws |= {f"{algorithm}/{flaw}" for flaw in re.findall(r'has\("(.*?)"\)', source)}
        mutants = {case["name"] for case in self.algorithms if case["accepted"] == ["bug"]}
        witnesses = CORPUS.glob("algorithms/witnesses/*/*.toml")
        self.assertEqual(flaws, mutants)
        self.assertEqual({f"{file.parent.name}/{file.stem}" for file in witnesses}, mutants)

    def test_the_generated_cases_are_many_and_mostly_cheap(self):
        real = [case for case in self.generated if case["arguments"][-1] in ("postgres", "etcd")]
        self.assertGreaterEqual(len(self.generated), 300)
        self.assertLessEqual(len(real), len(self.generated) / 5)
        self.assertEqual(sum("sample" in case for case in self.generated), 6)

    def test_each_wrong_program_states_what_its_cause_must_name(self):
        # The rounds at first sight were labelled with a status, and at most a function.
        ungraded = ("own-locks", "library-bugs", "own-algorithms", "more-algorithms",
                    "further-algorithms", "field-reports", "more-field-reports",
                    "further-field-reports")
        for case in self.cases:
            if "bug" in case["accepted"] and case["kind"] not in ungraded:
                self.assertTrue(case["statements"], case["name"])
                for pattern in case["statements"]:
                    self.assertIsNone(re.search(pattern, ""), case["name"])

    def test_each_program_has_a_case(self):
        programs = {one for one in CORPUS.glob("*/*/") if not (one.parent / "cases.py").exists()}
        self.assertEqual({case["directory"] for case in self.cases}, programs)

    def test_each_expected_failure_has_a_case(self):
        cases = self.cases + self.generated + self.algorithms + Applications.cases
        names = {case["name"] for case in cases}
        expected = tomllib.loads((CORPUS / "expected_failures.toml").read_text())
        self.assertEqual(set(expected) - names, set())
        self.assertEqual(set(expected.values()) - set(Grade), set())


class Applications(unittest.TestCase):
    cases = read_cases([CORPUS / "applications/cases.py"])
    generator = runpy.run_path(str(CORPUS / "applications/cases.py"))

    def test_the_cases_are_many_and_mostly_cheap(self):
        cheap = [case for case in self.cases if "/redis/" in case["name"]]
        self.assertGreaterEqual(len(self.cases), 300)
        self.assertGreaterEqual(len(cheap), len(self.cases) * 0.8)
        self.assertEqual(sum("sample" in case for case in self.cases), 6)
        self.assertEqual(sum("sample" in case for case in cheap), 6)

    def test_every_possible_pair_of_choices_occurs(self):
        designs, dimensions = self.generator["designs"](), self.generator["DIMENSIONS"]
        for names in itertools.combinations(dimensions, 2):
            possible = {pair for pair in itertools.product(*map(dimensions.get, names))
                        if self.generator["is_possible"](dict(zip(names, pair)))}
            self.assertEqual({tuple(map(one.get, names)) for one in designs}, possible, names)

    def test_twins_differ_only_in_their_guard(self):
        for wrong, right in zip(self.cases[::2], self.cases[1::2], strict=True):
            self.assertEqual((wrong["accepted"], right["accepted"]), (["bug", "risk"], ["pass"]))
            guards = [f" {one['name'].split('/')[1]} " for one in (wrong, right)]
            self.assertEqual(wrong["prepare"].replace(*guards), right["prepare"])


unittest.main()
