"""The generated algorithms: each one in flaws.toml, right and with each of its flaws."""

import tomllib
from pathlib import Path
from typing import Any

Json = dict[str, Any]

HERE = Path(__file__).resolve().parent
FLAWS = tomllib.loads((HERE / "flaws.toml").read_text())
SAMPLE = {"ricart-agrawala/no-tiebreak": []}


def program_of(algorithm: str, flaw: str) -> Json:
    """The algorithm's own source is the first of the files."""
    stem = algorithm.replace("-", "_")
    if (HERE / f"plugins/{stem}.cpp").exists():
        return {
            "directory": "plugins",
            "files": [f"{stem}.cpp", "lease.hpp", "build.sh"],
            "prepare": f"./build.sh {stem}",
            "arguments": ["--plugin", f"./{stem}.so", algorithm, "--resource", "fence-all",
                          "--set", f"flaw={flaw}"],
        }
    arguments = ["--set", f"env=FLAW={flaw}"]
    if (HERE / f"go/{stem}.go").exists():
        return {
            "directory": "go",
            "files": [f"{stem}.go", "peer.go", "lockstep.toml"],
            "prepare": f"CGO_ENABLED=0 go build -trimpath -o peer peer.go {stem}.go",
            "arguments": arguments,
        }
    return {
        "directory": "python",
        "files": [f"{stem}.py", "peer.py", "lockstep.toml"],
        "prepare": f"echo 'import {stem}' > main.py && python3 -S -E -m compileall -q .",
        "arguments": arguments,
    }


def case_of(algorithm: str, flaw: str) -> Json:
    name = f"{algorithm}/{flaw}"
    case = {"name": name, **program_of(algorithm, flaw), "accepted": ["pass"]}
    if flaw != "right":
        case |= {"accepted": ["bug"], "cause": FLAWS[algorithm][flaw]["mistake"]}
    if name in SAMPLE:
        case["sample"] = SAMPLE[name]
    return case


def cases() -> list[Json]:
    return [case_of(name, flaw) for name, flaws in FLAWS.items() for flaw in ["right", *flaws]]
