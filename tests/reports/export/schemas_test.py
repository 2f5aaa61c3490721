#!/usr/bin/python3
"""schemas_test.py LOCKSTEP: the output of --json matches the published schemas."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from jsonschema import Draft202012Validator, RefResolver

LOCKSTEP = sys.argv.pop(1)
DOCS = Path(__file__).resolve().parents[3] / "docs"
COMMANDS = """run write-after-pause -o pause
run redis-setpx -d 5s
replay pause
shrink pause
check pause
odds write-after-pause --futures 2
test redis-setpx-del --quick --faults pause
test redis-setpx redis-watchdog --quick --faults pause
sweep redis-setpx -f pause -n 4 --campaign a.sqlite
campaign a.sqlite --shrink
merge b.sqlite a.sqlite
envelope redis-setpx --x pause=0..20s --y lease=1s..30s --runs 1 --columns 2
matrix -l redis-setpx -f contention,pause -n 1
exhaust redis-setpx -c 2
demo -o demo
new lock mine
list -v
lesson
lesson the-herd
doctor
version
init
sweep no-such-lock""".splitlines()


def closed(schema):
    """The published schemas allow later fields, but must describe all fields of this version."""
    if isinstance(schema.get("properties"), dict) and "type" in schema:
        schema.setdefault("additionalProperties", False)
    return schema


def errors_in(document, change=None):
    store = {file.name: json.loads(file.read_text(), object_hook=change)
             for file in DOCS.glob("*.schema.json")}
    is_run = document["verb"] == "run"
    schema = store["outcome.schema.json" if is_run else "verbs.schema.json"]
    validator = Draft202012Validator(schema, resolver=RefResolver("", schema, store))
    errors = []
    for error in validator.iter_errors(document):
        # The alternatives for other commands fail at a constant, and their errors explain nothing.
        others = {one.schema_path[0] for one in error.context if one.validator == "const"}
        errors += [one for one in error.context if one.schema_path[0] not in others] or [error]
    return "\n".join(f"{error.json_path}: {error.message[-200:]}" for error in errors[:10])


class Schemas(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        top = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.outputs = {
            command: json.loads(subprocess.run([LOCKSTEP, *command.split(), "--json", "-q"],
                                               cwd=top, stdout=subprocess.PIPE).stdout)
            for command in COMMANDS}

    def test_each_output_is_valid_and_has_only_described_fields(self):
        for command, document in self.outputs.items():
            with self.subTest(command):
                self.assertEqual(document["status"] == "error", "no-such-lock" in command)
                self.assertFalse(errors_in(document, closed))

    def test_a_later_field_is_allowed(self):
        for command in "version", "run write-after-pause -o pause":
            later = {**self.outputs[command], "later": 1}
            self.assertFalse(errors_in(later))
            self.assertIn("later", errors_in(later, closed))
        for name in "outcome.schema.json", "verbs.schema.json":
            json.loads((DOCS / name).read_text(), object_hook=lambda part: self.assertIsNot(
                part.get("additionalProperties"), False))

    def test_a_field_of_another_type_is_refused(self):
        self.assertIn("same", errors_in({**self.outputs["replay pause"], "same": "yes"}))


unittest.main()
