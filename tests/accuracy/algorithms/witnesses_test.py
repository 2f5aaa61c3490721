#!/usr/bin/env python3
"""witnesses_test.py LOCKSTEP [TEXT]: each mutant fails its witness, and its original passes it.

LOCKSTEP must be installed, because the plugins need its headers. TEXT selects cases by their names.
"""

import json
import shutil
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[2] / "bench"))
from accuracy import copy_program, prepare, run  # noqa: E402
from accuracy_cases import read_cases  # noqa: E402


def replay(lockstep, case, directory):
    """Returns the guarantees that the run violates, and those that it passes."""
    arguments = case["arguments"]
    plugin = arguments[:2] if arguments[0] == "--plugin" else []
    command = [lockstep, "run", "witness.toml", *plugin, *arguments[-2:], "--json"]
    done = run(command, case, directory)
    result = json.loads(done.stdout)
    if result["status"] == "error":
        sys.exit(f"error: {case['name']}: {result['error']}")
    claimed = [one for one in result["verdicts"] if one["claimed"]]
    return [{one["property"] for one in claimed if one["status"] == status}
            for status in ("violated", "holds")]


def is_witnessed(lockstep, mutant, original, directory):
    shutil.copy(HERE / f"witnesses/{mutant['name']}.toml", directory / "witness.toml")
    violated, _ = replay(lockstep, mutant, directory)
    also_violated, passed = replay(lockstep, original, directory)
    is_right = bool(violated & passed) and not also_violated
    remark = f"only the mutant violates {', '.join(sorted(violated & passed))}"
    if not is_right:
        remark = f"the mutant violates {sorted(violated)}, the original {sorted(also_violated)}"
    print("ok  " if is_right else "FAIL", f"{mutant['name']}: {remark}", flush=True)
    return is_right


def main(lockstep, text=""):
    lockstep = str(Path(lockstep).resolve())
    cases = {case["name"]: case for case in read_cases([HERE / "cases.py"])}
    results = []
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)
        for name, mutant in cases.items():
            algorithm, flaw = name.split("/")
            if flaw == "right" or text not in name:
                continue
            original, directory = cases[f"{algorithm}/right"], Path(scratch) / algorithm
            if not directory.exists():
                copy_program(original, directory)
                prepare(original, directory, lockstep)
            results.append(is_witnessed(lockstep, mutant, original, directory))
    print(f"{sum(results)} of {len(results)} witnesses are confirmed")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) in (2, 3) else __doc__)
