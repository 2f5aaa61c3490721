#!/usr/bin/env python3
"""Runs a Flask application for 60 s with one pause: under Lockstep, and on real processes.

Usage: bench/application.py [BUILD [DIRECTORY MODULE PATH]]. The default is examples/ticket_shop.
It needs the packages of docs/guide/your-application.md.
"""
import glob
import itertools
import json
import os
import random
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SECONDS, PAUSE_AT, PAUSE_FOR = 60, 20, 12
REPLICAS, SENDERS = 3, 4
GUNICORN = "/usr/bin/gunicorn -w 2 -b 0.0.0.0:{port} {module}:app"
DEPLOYMENT = """duration = "{seconds}s"
settle = "0s"
[services]
cache = "redis"
db = {{ kind = "postgres", init = "schema.sql" }}
[app]
command = "{command}"
replicas = {replicas}
ready = {{ port = 8000 }}
env = {{ REDIS_URL = "redis://cache", DATABASE_URL = "postgresql://postgres@db/postgres" }}
[[load]]
post = "{path}"
concurrency = {senders}
[[invariant]]
sql = "SELECT true"
"""
PAUSE = f"""
[[faults]]
kind = "pause"
targets = ["app-1"]
at = "{PAUSE_AT}s"
lasts = "{PAUSE_FOR}s"
"""


def cpu_seconds() -> float:
    usages = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return sum(usage.ru_utime + usage.ru_stime for usage in usages)


def report(name: str, wall: float, cpu: float, requests: str) -> None:
    print(f"| {name} | {wall:.1f} s | {cpu:.1f} s | {requests} |", flush=True)


def simulate(lockstep: Path, module: str, path: str) -> float:
    command = GUNICORN.format(port=8000, module=module)
    Path("lockstep.toml").write_text(DEPLOYMENT.format(
        seconds=SECONDS, command=command, replicas=REPLICAS, path=path, senders=SENDERS))
    subprocess.run([lockstep, "run", "lockstep.toml", "-o", "../out"], capture_output=True)
    scenario = Path("../out/scenario.toml")
    scenario.write_text(scenario.read_text() + PAUSE)

    def sweep(runs: int) -> tuple[float, float]:
        wall, cpu = time.monotonic(), cpu_seconds()
        swept = subprocess.run([lockstep, "sweep", scenario, "-j1", "--json", "-n", str(runs)],
                               capture_output=True)
        assert json.loads(swept.stdout)["given_up"] == 0
        return time.monotonic() - wall, cpu_seconds() - cpu

    # The difference leaves out what a sweep does only once.
    few, many = sweep(1), sweep(4)
    wall, cpu = ((b - a) / 3 for a, b in zip(few, many))
    report("Lockstep", wall, cpu, "for one more run")
    return wall


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def start(command: str, port: int, user: str | None = None) -> "subprocess.Popen[bytes]":
    process = subprocess.Popen(command.split(), user=user, start_new_session=True,
                               stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    while process.poll() is None:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return process
        time.sleep(0.05)
    raise RuntimeError(f"cannot start {command}")


def send_load(ports: list[int], path: str, answers: list[bool]) -> list[threading.Thread]:
    end = time.monotonic() + SECONDS
    turns = itertools.cycle(ports)
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def send() -> None:
        while time.monotonic() < end:
            time.sleep(random.uniform(0, 0.2))
            try:
                client.open(f"http://127.0.0.1:{next(turns)}{path}", b"", 30).close()
                answers.append(True)
            except OSError:
                answers.append(False)

    return [threading.Thread(target=send) for _ in range(SENDERS)]


def run_really(module: str, path: str) -> float:
    tools = sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1]
    user = "nobody" if os.getuid() == 0 else None
    os.mkdir("../db")
    if user:
        shutil.chown("../db", user)
    subprocess.run([f"{tools}/initdb", "-D", "../db", "-U", "postgres", "-A", "trust"],
                   user=user, check=True, capture_output=True)
    with open("schema.sql") as schema:
        subprocess.run([f"{tools}/postgres", "--single", "-D", "../db", "postgres"],
                       user=user, stdin=schema, check=True, capture_output=True)
    cache, db, *ports = (free_port() for _ in range(2 + REPLICAS))
    os.environ["REDIS_URL"] = f"redis://127.0.0.1:{cache}"
    os.environ["DATABASE_URL"] = f"postgresql://postgres@127.0.0.1:{db}/postgres"
    wall, cpu = time.monotonic(), cpu_seconds()
    answers: list[bool] = []
    processes = []
    try:
        processes.append(start(f"redis-server --bind 127.0.0.1 --port {cache}", cache))
        processes.append(start(f"{tools}/postgres -D ../db -p {db} -k /tmp", db, user))
        for port in ports:
            command = GUNICORN.format(port=port, module=module).replace("0.0.0.0", "127.0.0.1")
            processes.append(start(command, port))
        senders = send_load(ports, path, answers)
        for sender in senders:
            sender.start()
        for wait, action in ((PAUSE_AT, signal.SIGSTOP), (PAUSE_FOR, signal.SIGCONT)):
            time.sleep(wait)
            os.killpg(processes[2].pid, action)
        for sender in senders:
            sender.join()
    finally:
        for process in reversed(processes):
            os.killpg(process.pid, signal.SIGCONT)
            process.terminate()
            process.wait()
    wall = time.monotonic() - wall
    report("real processes", wall, cpu_seconds() - cpu, f"{sum(answers)} requests succeeded")
    return wall


def main() -> None:
    lockstep = Path(sys.argv[1] if sys.argv[1:] else ROOT / "build/release").resolve() / "lockstep"
    example = [str(ROOT / "examples/ticket_shop"), "shop", "/concerts/1/tickets"]
    directory, module, path = sys.argv[2:] or example
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)
        os.chdir(shutil.copytree(directory, f"{work}/app"))
        print("| Run | Wall time | CPU time | Note |\n|---|--:|--:|---|")
        simulated = simulate(lockstep, module, path)
        real = run_really(module, path)
    print(f"\nLockstep is {real / simulated:.1f} times as fast as real time.")


if __name__ == "__main__":
    main()
