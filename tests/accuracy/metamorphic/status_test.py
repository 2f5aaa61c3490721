#!/usr/bin/python3
"""status_test.py LOCKSTEP DESIGN: changes that do not matter leave the status of app.py as it is.

Each seed splits the changes into two sets, and tests both. ./dev test --long uses more seeds.
"""

import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

# The faults that decide each design's status, and that status.
DESIGNS = {
    "atomic": ("pause", "pass"),
    "no-lock": ("pause", "bug"),
    "lease": ("pause", "risk"),
    "late-expiry": ("client-crash", "bug"),
}
CHANGES = ["invariant", "variable", "cache", "race", "order", "scale"]


def project(design, changes, choices):
    scale = 10 if "scale" in changes else 1
    variables = {"DESIGN": design, "SCALE": scale}
    if "variable" in changes:
        name = choices.choice(["MAX_TOKENS", "SORT_KEY", "DB_PASSWORD"])
        variables[name] = choices.choice(["balance", "lock", "1000000"])
    if "cache" in changes:
        variables["CACHE"] = choices.choice([1, 30, 3600])
    if "race" in changes:
        variables["RACE"] = 1
    invariants = [
        'name = "none is lost"\nredis = "GET balance"\nat_least = "{succeeded}"',
        'name = "it is bounded"\nredis = "GET balance"\nat_most = 1000000',
    ]
    if "invariant" in changes:
        query = choices.choice(["GET requests", "EXISTS unused"])
        invariants.insert(choices.randrange(3), f'redis = "{query}"\nat_least = 0')
    if "order" in changes:
        invariants.reverse()
    lines = [f'duration = "{3 * scale}s"', f'settle = "{scale}s"', 'services.redis = "redis"']
    lines += ["[app]", 'command = "/usr/bin/python3 -S app.py"', "replicas = 2"]
    lines += ["ready.port = 8000", *(f'env.{key} = "{value}"' for key, value in variables.items())]
    lines += ["[[load]]", 'post = "/deposit"', f'interval = "{300 * scale}ms"']
    return "\n".join(lines + [f"[[invariant]]\n{text}" for text in invariants])


def result_of(lockstep, text, faults):
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)
        directory = shutil.copytree(Path(__file__).parent, Path(scratch) / "app")
        (directory / "lockstep.toml").write_text(text)
        command = [lockstep, "test", "--quick", "--json", "-q", "-j1", "--faults", faults]
        return json.loads(subprocess.run(command, cwd=directory, stdout=subprocess.PIPE).stdout)


def main():
    lockstep, design = sys.argv[1:]
    doctor = subprocess.run([lockstep, "doctor"], capture_output=True, text=True).stdout
    if "seccomp=" in doctor and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "0") == "0":
        print("skipped: real programs can't run here")
        sys.exit(77)
    faults, status = DESIGNS[design]
    for seed in range(8 if os.environ.get("LOCKSTEP_LONG_TESTS") else 1):
        choices = random.Random(f"{design} {seed}")
        changes = choices.sample(CHANGES, len(CHANGES))
        split = choices.randrange(len(CHANGES))
        for part in (changes[:split], changes[split:]):
            text = project(design, part, choices)
            result = result_of(lockstep, text, faults)
            print(f"seed {seed}, {part}: {result['status']}", flush=True)
            assert result["status"] == status, f"{result['summary']}\n{text}"


main()
