"""Python imports this before a program, in a replay that looks for lines that never run.

It prints each line of the program's own files when it runs for the first time, because a program
may be killed at any moment.
"""

import dis
import os
import sys
import threading
from types import CodeType, FrameType
from typing import Any

PROJECT = os.getcwd() + "/"
SCRIPT = os.path.realpath(sys.argv[0]) if getattr(sys, "argv", None) else ""
own_files: dict[str, str] = {}  # The path is empty for the file of a library.
seen: set[tuple[str, int]] = set()


def report(kind: str, path: str, lines: list[int]) -> None:
    for first in range(0, len(lines), 20):  # Lockstep cuts long lines.
        numbers = ",".join(map(str, lines[first:first + 20]))
        os.write(2, f"\nlockstep-{kind} {numbers} {path}\n".encode())


def lines_of(code: CodeType) -> set[int]:
    inner = [lines_of(one) for one in code.co_consts if isinstance(one, CodeType)]
    return {line for _, line in dis.findlinestarts(code) if line}.union(*inner)


def own_path(name: str) -> str:
    path = os.path.realpath(name)
    is_library = name.startswith("<") or "-packages/" in path or "/lib/python" in path
    return path if path == SCRIPT or (path.startswith(PROJECT) and not is_library) else ""


def trace(frame: FrameType, _event: str, _argument: Any) -> Any:
    name = frame.f_code.co_filename
    if name not in own_files:
        own_files[name] = own_path(name)
        if own_files[name]:
            report("code", own_files[name], sorted(lines_of(frame.f_code)))
    if not own_files[name]:
        return None
    if (name, frame.f_lineno) not in seen:
        seen.add((name, frame.f_lineno))
        report("ran", own_files[name], [frame.f_lineno])
    return trace


def install() -> None:
    threading.settrace(trace)
    sys.settrace(trace)
