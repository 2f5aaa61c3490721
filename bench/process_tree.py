"""What a process and all its descendants use. proc(5) describes the files."""
import contextlib
import os
from pathlib import Path


def read(path: str) -> str:
    with contextlib.suppress(OSError):  # The process may have ended.
        return Path("/proc", path).read_text(errors="replace")
    return ""


def tree_of(pid: int) -> list[int]:
    pids = [pid]
    for one in pids:
        with contextlib.suppress(OSError):
            for task in os.listdir(f"/proc/{one}/task"):
                pids += map(int, read(f"{one}/task/{task}/children").split())
    return pids


def cpu_seconds_of(pid: int) -> float:
    """Includes the descendants that have ended."""
    return sum(int(ticks) for one in tree_of(pid) for ticks in
               read(f"{one}/stat").rpartition(")")[2].split()[11:15]) / os.sysconf("SC_CLK_TCK")


def mebibytes_of(pid: int) -> float:
    """The proportional set size, in which a shared page counts once."""
    return sum(int(line.split()[1]) for one in tree_of(pid)
               for line in read(f"{one}/smaps_rollup").splitlines()
               if line.startswith("Pss:")) / 1024
