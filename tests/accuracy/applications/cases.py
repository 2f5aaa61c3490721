"""The generated applications: pairs of a wrong program and a twin with a right guard.

The full product of the dimensions is too large, so the pairs of programs are chosen to cover every
possible combination of two choices.
"""

import hashlib
import itertools
from collections import Counter
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]
Design = dict[str, str]  # a choice for each dimension

DIMENSIONS = {
    "store": ["mariadb", "postgres", "redis"],
    "race": ["lost-update", "check-then-insert", "write-skew", "read-skew", "duplicate-number",
             "double-spend", "half-done-write", "over-limit", "session-spend", "stale-save"],
    "value": ["integer", "iso-time", "epoch-time", "json", "list", "set", "generated-number",
              "token", "text"],
    "addition": ["plain", "endpoint", "lock", "job", "refresh", "updated-at", "invariant"],
    "session": ["none", "cookie", "bearer"],
    "source": ["written", "har", "tests"],
    "wrong": ["unguarded", "transaction", "late-lock"],
    "right": ["atomic", "optimistic", "lock"],
}
DESIGNS_PER_STORE = {"mariadb": 12, "postgres": 20, "redis": 128}
IMPOSSIBLE: list[Design] = [
    {"race": "session-spend", "session": "none"},
    {"addition": "refresh", "session": "none"},
    # A transaction is the right guard for this race.
    {"race": "half-done-write", "wrong": "transaction"},
    # MULTI does nothing for a reader, so this would be the unguarded program again.
    {"race": "read-skew", "wrong": "transaction", "store": "redis"},
    # These depend on rows that they do not write, so one SQL statement does not protect them.
    *({"race": race, "right": "atomic", "store": store}
      for race in ("check-then-insert", "write-skew", "duplicate-number")
      for store in ("mariadb", "postgres")),
]
FILES = ["app.py", "additions.py", "guards.py", "project.py", "races.py", "store.py", "values.py"]
FILES += ["visit.py", "web.py"]
SEED = 1


def rank(*parts: object) -> bytes:
    """A random order that is the same with every version of Python."""
    return hashlib.sha256(repr((SEED, *parts)).encode()).digest()


def is_possible(design: Design) -> bool:
    return not any(rule.items() <= design.items() for rule in IMPOSSIBLE)


def pairs_in(design: Design) -> Iterator[tuple[tuple[str, str], ...]]:
    return itertools.combinations(design.items(), 2)


def next_design(store: str, uses: Counter[Any], number: int) -> Design:
    """Makes each choice so that it completes the most new pairs, or else the least used ones."""
    design = {"store": store}
    for dimension, choices in list(DIMENSIONS.items())[1:]:
        def cost(choice: str) -> tuple[bool, int, int, bytes]:
            counts = [uses[earlier, (dimension, choice)] for earlier in design.items()]
            # The SQL stores have few designs, so their own pairs come first.
            return counts[0] > 0, -counts.count(0), sum(counts), rank(number, choice)

        possible = [one for one in choices if is_possible({**design, dimension: one})]
        design[dimension] = min(possible, key=cost)
    return design


def designs() -> list[Design]:
    chosen: list[Design] = []
    uses: Counter[Any] = Counter()
    for store, count in DESIGNS_PER_STORE.items():
        for _ in range(count):
            chosen.append(next_design(store, uses, len(chosen)))
            uses.update(pairs_in(chosen[-1]))
    return chosen


def case_of(design: Design, side: str) -> Json:
    choices = [design[one] for one in ("race", side, "value", "store", "session", "source")]
    choices.append(design["addition"])
    # Faults can break any lease, which says nothing about the race. Twins share this setting.
    has_lock = "lock" in (design["right"], design["addition"]) or design["wrong"] == "late-lock"
    faults = " none" if has_lock or design["addition"] == "invariant" else ""
    return {
        "name": "/".join(choices),
        "directory": "program",
        "files": [*FILES, "redis_store.py" if design["store"] == "redis" else "sql_store.py"],
        "prepare": f"python3 -S -E project.py {' '.join(choices)}{faults}"
                   " && python3 -S -E -m compileall -q .",
        "arguments": [],
        "accepted": ["bug", "risk"] if side == "wrong" else ["pass"],
    }


def sample_of(chosen: list[Design]) -> tuple[Design, ...]:
    """Three Redis designs that differ in every other dimension."""
    ranked = sorted((one for one in chosen if one["store"] == "redis"), key=rank)
    return next(
        three
        for three in itertools.combinations(ranked, 3)
        if all(len({one[name] for one in three}) == 3 for name in DIMENSIONS.keys() - {"store"})
    )


def cases() -> list[Json]:
    chosen = designs()
    sample = sample_of(chosen)
    return [
        case_of(design, side) | ({"sample": []} if design in sample else {})
        for design in sorted(chosen, key=lambda one: (one["race"], one["value"]))
        for side in ("wrong", "right")
    ]
