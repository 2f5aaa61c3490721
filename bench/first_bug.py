#!/usr/bin/python3
"""Compares the time until Lockstep and frontrun print the bug in bench/lost_update.

Usage: bench/first_bug.py LOCKSTEP FRONTRUN, which are the paths of the two commands.
"""
import glob
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from application import free_port, start
from process_tree import cpu_seconds_of

CASE = Path(__file__).resolve().parent / "lost_update"
REPEATS = 5


def time_to_bug(command: list[str], variables: dict[str, str]) -> tuple[float, float]:
    """The CPU time includes the database, which is a child of this process."""
    cpu, wall = cpu_seconds_of(os.getpid()), time.monotonic()
    with subprocess.Popen(command, cwd=CASE, env=os.environ | variables, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as tool:
        printed = ""
        for line in tool.stdout or []:
            if line.startswith("BUG"):
                times = cpu_seconds_of(os.getpid()) - cpu, time.monotonic() - wall
                tool.send_signal(signal.SIGINT)
                tool.communicate()
                return times
            printed += line
    sys.exit(f"{command[0]} printed no bug:\n{printed}")


def report(name: str, command: list[str], variables: dict[str, str]) -> None:
    time_to_bug(command, variables)  # This fills the caches.
    samples = [time_to_bug(command, variables) for _ in range(REPEATS)]
    cpu, wall = map(statistics.median, zip(*samples))
    print(f"{name:<10} {cpu:5.2f} s CPU  {wall:5.2f} s wall", flush=True)


def measure_frontrun(frontrun: str, data: str) -> None:
    tools = max(glob.glob("/usr/lib/postgresql/*/bin"))
    user = "postgres" if os.getuid() == 0 else None
    if user:
        shutil.chown(data, user)
    subprocess.run([f"{tools}/initdb", "-N", "-A", "trust", "-U", "postgres", data], user=user,
                   cwd=data, check=True, stdout=subprocess.DEVNULL)
    port = free_port()
    url = f"postgresql://postgres@127.0.0.1:{port}/postgres"
    with start(f"{tools}/postgres -F -D {data} -k {data} -p {port}", port, user) as server:
        try:
            while subprocess.call([f"{tools}/pg_isready", "-qd", url]) == 1:
                time.sleep(0.05)
            subprocess.run([f"{tools}/psql", "-qf", CASE / "schema.sql", url], check=True)
            report("frontrun", [frontrun, str(Path(frontrun).with_name("python3")), "-B",
                                "explore.py"], {"DATABASE_URL": url})
        finally:
            server.send_signal(signal.SIGINT)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        measure_frontrun(os.path.abspath(sys.argv[2]), directory)
    report("Lockstep", [os.path.abspath(sys.argv[1]), "test", "-j1", "--findings", "none"], {})
