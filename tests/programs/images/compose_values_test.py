#!/usr/bin/python3 -B
"""compose_values_test.py LOCKSTEP [CLASS]: variables have the values that Compose gives them."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

from project_case import ProjectCase

SCALARS = {
    "True": "true", "yes": "yes", "30_000": "30000", "0022": "18", "'0022'": "0022", "089": "89",
    "-0x1F": "-31", "0b101": "5", "+12": "12", "1.10": "1.1", "1e3": "1000", ".5": "0.5",
    "1234567.0": "1.234567e+06", "0.00001": "1e-05", "1e999": "1e999", "!!str 010": "010",
    "12:30": "12:30", "1.2.3": "1.2.3", "--5": "--5", "${ABSENT:-010}": "010",
    "2024-01-31": "2024-01-31 00:00:00 +0000 UTC", "2024-01-31-beta": "2024-01-31-beta",
    "2024-01-31T10:00:00.50+02:00": "2024-01-31 10:00:00.5 +0200 +0200",
    "${COMPOSE_PROJECT_NAME}_db": "shop_db"}
LINES = {r"='Ann\'s \n'": r"Ann's \n", r'="a\tb\r\0101\q\\n\$X"': "a\tb\rA\\q\\n$X", ":a=b": "a=b",
         ": spaced": "spaced", "=${V_DOCUMENT}": "second"}
EXPECTED = {"V_RAW": '"pa$word" # all', "V_DOCUMENT": "second",
            **{f"V_S{n}": value for n, value in enumerate(SCALARS.values())},
            **{f"V_L{n}": value for n, value in enumerate(LINES.values())}}

COMPOSE = """---
name: shop
services:
  monitor:
    image: unused
    command: python3 -Sc 'import json, os; print("=", json.dumps(dict(os.environ)))'
    env_file: [values.env, {path: raw.env, format: raw}, {path: absent.env, required: False}]
    environment:
      V_UNSET:
      V_DOCUMENT: first
%s
---
services: {monitor: {environment: {V_DOCUMENT: second}}}
""" % "\n".join(f"      V_S{n}: {text}" for n, text in enumerate(SCALARS))


class Values(ProjectCase):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.write("compose.yaml", COMPOSE)
        self.write("compose.override.yaml", "# nothing\n")
        self.write("raw.env", f"V_RAW={EXPECTED['V_RAW']}\r\n")
        self.write("values.env", "".join(f"V_L{n}{line}\n" for n, line in enumerate(LINES))
                   + "V_UNSET=1\n")

    def check(self, variables):
        self.assertEqual({name: value for name, value in variables.items()
                          if name.startswith("V_") and value is not None}, EXPECTED)


class InLockstep(Values):
    def test_a_service_gets_them_even_if_it_is_named_like_the_node_that_checks_invariants(self):
        lines = self.output_of("""compose = "compose.yaml"
            nodes.monitor.image = false
            invariant = [{ command = "true", every = "1s" }]""", "monitor-1")
        self.check(json.loads(lines[0][2:]))

    def test_an_error_in_a_later_document_has_its_line_in_the_file(self):
        self.write("compose.yaml", "services: {}\n---\na: b\nc: ${D:?}\n")
        self.assertIn("compose.yaml:4:", self.run_file('compose = "compose.yaml"'))


class InCompose(Values):
    program = Path(os.environ.get("LOCKSTEP_STACKS", "/nonexistent"), "compose/bin/docker-compose")

    def test_compose_itself_has_the_expected_values(self):
        config = subprocess.check_output([self.program, "config", "--format", "json"],
                                         cwd=self.top, env=self.variables, text=True)
        self.check(json.loads(config.replace("$$", "$"))["services"]["monitor"]["environment"])


if "InCompose" in sys.argv and not InCompose.program.exists():
    print("skipped: needs $LOCKSTEP_STACKS/compose/bin/docker-compose")
    sys.exit(77)
unittest.main(defaultTest="InLockstep")
