"""Writes the tables of accuracy in bench/README.md."""

import re
import sys
from pathlib import Path

from accuracy_scores import Count, Json, share_of


def table_of(known: list[Count], generated: list[Count], rounds: list[Json]) -> str:
    """A figure at first sight is the sum of the rounds that measured it."""
    columns = [{name: f"{n} of {total}" for name, n, total in one} for one in (known, generated)]
    names = dict.fromkeys(name for one in [*columns, *rounds] for name in one if name != "cases")
    lines = ["| | Known cases | Generated locks | At first sight |", "|---|---|---|---|"]
    for name in names:
        figures = [one[name] for one in rounds if name in one]
        fresh = " of ".join(str(sum(column)) for column in zip(*figures, strict=True))
        cells = [name, *(column.get(name) for column in columns), fresh]
        lines.append(f"| {' | '.join(cell or 'not measured' for cell in cells)} |")
    lines += ["", "The rounds at first sight were:", "", *(f"- {one['cases']}." for one in rounds)]
    return "\n".join(lines) + "\n"


def table_of_applications(counts: list[Count]) -> str:
    lines = ["| | Generated applications | Share |", "|---|---|---|"]
    lines += [f"| {name} | {n} of {total} | {share_of(n, total)} |" for name, n, total in counts]
    return "\n".join(lines) + "\n"


def write_table(page: Path, mark: str, table: str) -> None:
    block = re.compile(f"(?<=<!-- {mark} -->\n).*?(?=<!-- /{mark} -->)", re.DOTALL)
    text, replaced = block.subn(lambda _: table, page.read_text())
    if not replaced:
        sys.exit(f"error: {page} has no block <!-- {mark} --> for the table")
    page.write_text(text)
