"""Compares the JSON result of `lockstep test` with a case's known answer."""

import re
import statistics
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

Json = dict[str, Any]
Count = tuple[str, int, int]  # a name, a count, and of how many


class Grade(StrEnum):
    RIGHT = "right"
    FALSE_PASS = "false PASS"
    FALSE_BUG = "false BUG"
    FALSE_RISK = "false RISK"
    UNKNOWN = "UNKNOWN"
    TRUE_CAUSE = "true cause"
    UNKNOWN_CAUSE = "unknown cause"
    FALSE_CAUSE = "false cause"
    NO_RESULT = "no result"


WRONG_STATUS = {
    "pass": Grade.FALSE_PASS,
    "bug": Grade.FALSE_BUG,
    "risk": Grade.FALSE_RISK,
    "unknown": Grade.UNKNOWN,
}
CAUSE_GRADES = (Grade.TRUE_CAUSE, Grade.UNKNOWN_CAUSE, Grade.FALSE_CAUSE)


@dataclass
class Score:
    case: Json
    grade: Grade
    reason: str = ""
    status: str = ""
    cpu_seconds: float = 0
    seconds_to_bug: float | None = None
    found_at_random: bool | None = None
    shows_function: bool | None = None

    def surprise(self, expected_failures: dict[str, str]) -> str:
        """An error that is gone also counts, so that its return will be noticed."""
        expected = expected_failures.get(self.case["name"])
        is_right = self.grade in (Grade.RIGHT, Grade.TRUE_CAUSE)
        if self.grade == expected or (is_right and expected is None):
            return ""
        if is_right:
            return "it is right now, so remove it from expected_failures.toml"
        return f"{self.grade} instead of {expected or 'the right answer'}: {self.reason}"


def is_wrong_program(case: Json) -> bool:
    return "bug" in case["accepted"] and "pass" not in case["accepted"]


def bugs_in(result: Json) -> list[Json]:
    return [finding for finding in result["findings"] if finding["kind"] == "bug"]


def seconds_to_bug(result: Json) -> float | None:
    """A plugin's bug has only a wall-clock time, so it gets that share of the test's CPU time."""
    bugs = bugs_in(result)
    if bugs and "found_after_cpu_ms" not in bugs[0]:
        share = (result["first_bug_ms"] or result["wall_ms"]) / result["wall_ms"]
        return float(result["cpu_seconds"] * share)
    return min((int(bug["found_after_cpu_ms"]) / 1000 for bug in bugs), default=None)


def mentions(text: str, pattern: str) -> bool:
    return re.search(pattern, " ".join(text.split()), re.IGNORECASE) is not None


def grade_cause(case: Json, bug: Json) -> tuple[Grade, str]:
    cause = bug["cause"]
    for pattern in case.get("must_not_name", []):
        if mentions(cause, pattern):
            return Grade.FALSE_CAUSE, f"it blames /{pattern}/"
    for field, true_names in ("anomaly", "anomalies"), ("mechanism", "mechanisms"):
        if bug[field] and bug[field] not in case.get(true_names, []):
            return Grade.FALSE_CAUSE, f"it claims {bug[field]}, which `{true_names}` lacks"
    if not cause or mentions(cause, "cause is not known"):
        return Grade.UNKNOWN_CAUSE, ""
    # The other steps list all that the units did, so they would match any statement.
    named = [cause] + [step["request"] or step["text"] for step in bug["steps"] if step["deciding"]]
    for pattern in case["statements"]:
        if not any(mentions(text, pattern) for text in named):
            return Grade.FALSE_CAUSE, f"it does not name /{pattern}/"
    return Grade.TRUE_CAUSE, ""


def grade(case: Json, result: Json) -> tuple[Grade, str]:
    """Of several bugs, the first one counts, because it gives the headline."""
    if result["status"] not in case["accepted"]:
        return WRONG_STATUS[result["status"]], result["summary"]
    if result["status"] == "bug" and "statements" in case:
        return grade_cause(case, bugs_in(result)[0])
    return Grade.RIGHT, ""


def shows_function(case: Json, result: Json) -> bool | None:
    """Whether the first bug's code, or a caller that is shown with it, is the faulty function."""
    if "functions" not in case or not bugs_in(result):
        return None
    places = bugs_in(result)[0].get("code", [])
    shown = [one["function"] for place in places for one in (place, *place["callers"])]
    # Go and JavaScript put a package or an object before the name.
    return any(name.split(".")[-1] in case["functions"] for name in shown)


def counts_of(scores: list[Score]) -> list[Count]:
    wrong = [one for one in scores if is_wrong_program(one.case)]
    grades = [one.grade for one in scores]
    causes = sum(one in CAUSE_GRADES for one in grades)
    counts = [("bugs found", sum(one.status == "bug" for one in wrong), len(wrong))]
    counts += [(one, grades.count(one), len(scores)) for one in WRONG_STATUS.values()]
    counts += [(one, grades.count(one), causes) for one in CAUSE_GRADES if causes]
    if lines := [one.shows_function for one in scores if one.shows_function is not None]:
        counts.append(("faulty function", sum(lines), len(lines)))
    if Grade.NO_RESULT in grades:
        counts.append((Grade.NO_RESULT, grades.count(Grade.NO_RESULT), len(scores)))
    if any(one.found_at_random is not None for one in wrong):
        found = sum(bool(one.found_at_random) for one in wrong)
        counts.append(("found at random", found, len(wrong)))
    return counts


def application_counts_of(scores: list[Score]) -> list[Count]:
    """A race without an invariant is a RISK, so these figures treat a BUG and a RISK alike."""
    wrong = [one.status for one in scores if is_wrong_program(one.case)]
    right = [one.status for one in scores if not is_wrong_program(one.case)]
    counts = [
        (Grade.FALSE_PASS.value, wrong.count("pass"), len(wrong)),
        (Grade.UNKNOWN.value, (wrong + right).count("unknown"), len(scores)),
        ("right programs reported", right.count("bug") + right.count("risk"), len(right)),
    ]
    if missing := sum(one.grade == Grade.NO_RESULT for one in scores):
        counts.append((Grade.NO_RESULT, missing, len(scores)))
    return counts


def share_of(count: int, total: int) -> str:
    return f"{count / total:.1%}" if total else "not measured"


def summary_of(scores: list[Score], counts: list[Count]) -> list[str]:
    wrong = [one for one in scores if is_wrong_program(one.case)]
    lines = [f"{name:24}{n:4} of {total} ({share_of(n, total)})" for name, n, total in counts]
    lines.append(f"CPU time: {sum(one.cpu_seconds for one in scores):.0f} s")
    if times := [one.seconds_to_bug for one in wrong if one.seconds_to_bug is not None]:
        lines.append(f"Median CPU time to a bug: {statistics.median(times):.1f} s")
    return lines
