"""Reads files of cases strictly, because a misspelled key would turn off a check."""

import runpy
import sys
import tomllib
from pathlib import Path

from accuracy_scores import WRONG_STATUS, Json
from jsonschema import Draft202012Validator, FormatChecker

TEXT = {"type": "string"}
WORDS = {"type": "array", "items": TEXT}
PATTERNS = {"type": "array", "items": {"type": "string", "format": "regex"}, "minItems": 1}
CASE = {
    "type": "object",
    "properties": {
        **dict.fromkeys(["name", "directory", "prepare", "cause", "source", "language"], TEXT),
        **dict.fromkeys(["arguments", "sample", "anomalies", "mechanisms", "packages"], WORDS),
        "files": WORDS,
        "functions": WORDS,
        "statements": PATTERNS,
        "must_not_name": PATTERNS,
        "accepted": {"type": "array", "items": {"enum": list(WRONG_STATUS)}, "minItems": 1},
        "environment": {"type": "object", "additionalProperties": TEXT},
    },
    "required": ["name", "directory", "arguments", "accepted"],
    "dependentRequired": {
        key: ["statements"] for key in ("anomalies", "mechanisms", "must_not_name")
    },
    "additionalProperties": False,
}
FILE = {"properties": {"case": {"type": "array", "items": CASE}}, "additionalProperties": False}


def tables_in(file: Path) -> Json:
    if file.suffix == ".py":
        return {"case": runpy.run_path(str(file))["cases"]()}
    return tomllib.loads(file.read_text("utf-8-sig"))


def read_cases(files: list[Path]) -> list[Json]:
    """Each case gets its `kind`, and an absolute `directory`. A .py file generates its cases."""
    cases: dict[str, Json] = {}
    for file in files:
        try:
            tables = tables_in(file)
        except (OSError, ValueError) as error:
            sys.exit(f"error: {file} cannot be read: {error}")
        for flaw in Draft202012Validator(FILE, format_checker=FormatChecker()).iter_errors(tables):
            sys.exit(f"error: {file}, at {flaw.json_path}: {flaw.message}")
        kind = file.resolve().parent
        for case in tables.get("case", []):
            if case["name"] in cases:
                sys.exit(f"error: {file}: another case is also named {case['name']}")
            cases[case["name"]] = {**case, "directory": kind / case["directory"], "kind": kind.name}
    return list(cases.values())
