"""Writes the table of accuracy in bench/README.md."""

import re
from pathlib import Path

from accuracy_scores import Count, Json

BLOCK = re.compile(r"(?<=<!-- accuracy -->\n).*?(?=<!-- /accuracy -->)", re.DOTALL)


def table_of(known: list[Count], rounds: list[Json]) -> str:
    """A figure at first sight is the sum of the rounds that measured it."""
    cells = {name: f"{count} of {total}" for name, count, total in known}
    names = dict.fromkeys([*cells, *(name for one in rounds for name in one if name != "cases")])
    lines = ["| | Known cases | At first sight |", "|---|---|---|"]
    for name in names:
        figures = [one[name] for one in rounds if name in one]
        fresh = " of ".join(str(sum(column)) for column in zip(*figures, strict=True))
        lines.append(f"| {name} | {cells.get(name, 'not measured')} | {fresh or 'not measured'} |")
    lines += ["", "The rounds at first sight were:", "", *(f"- {one['cases']}." for one in rounds)]
    return "\n".join(lines) + "\n"


def write_table(page: Path, table: str) -> None:
    page.write_text(BLOCK.sub(lambda _: table, page.read_text()))
