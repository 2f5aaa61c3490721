"""The generated cases: each design in designs/, right and with each flaw, in each way of use."""

import ast
import hashlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Json = dict[str, Any]

HERE = Path(__file__).resolve().parent
USES = ["loop-waits", "loop-gives-up", "schedule-tries", "once-waits", "once-gives-up"]
USES += ["once-tries", "threads", "tasks"]
# The values of --service that differ from a design's SERVICE. Lockstep's `nats` is a cluster, which
# in NATS 2.9.10 can accept two writes that expect the same revision.
ARGUMENTS = {"peers": "none", "nats": "/usr/sbin/nats-server -js -sd {data}"}
# The modules in stores/ that each service needs, besides `connection`.
CLIENTS = {
    "redis": ["redis"],
    "redis:3": ["redis"],
    "postgres": ["postgres"],
    "pgbouncer": ["postgres"],
    "etcd": ["etcd"],
    "nats": ["nats"],
    "consul:1": ["http", "consul"],
    "kubernetes": ["http", "kubernetes"],
    "dynamodb": ["http", "aws", "dynamodb"],
    "s3": ["http", "aws", "s3"],
}
SAMPLE_SEED = 1
# The sample has one case for each of these pairs of a service and a status.
SAMPLE = [("redis", "bug")] * 3 + [("redis", "risk"), ("none", "bug"), ("none", "pass")]


def facts_of(design: Path) -> Json:
    """Reads the constants without an import, because a design runs only under Lockstep."""
    return {
        node.targets[0].id: ast.literal_eval(node.value)
        for node in ast.parse(design.read_text()).body
        if isinstance(node, ast.Assign)
        and ast.unparse(node.targets[0]) in ("SERVICE", "RIGHT", "FLAWS", "LEFT_OUT")
    }


def functions_with(flaw: str, design: Path) -> list[str]:
    """The functions in which the flaw changes the design."""
    return [
        function.name
        for function in ast.walk(ast.parse(design.read_text()))
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef)
        and any(isinstance(one, ast.Constant) and one.value == flaw for one in ast.walk(function))
    ]


def cases_of(design: Path) -> Iterator[tuple[Json, str, str]]:
    """Yields each case with its service, and the faults that decide its status."""
    facts, name = facts_of(design), design.stem.replace("_", "-")
    service, left_out = facts["SERVICE"], facts.get("LEFT_OUT", {})
    files = ["worker.py", "runtime.py", "lock.py", f"designs/{design.name}"]
    if service in CLIENTS:
        files += [f"stores/{module}.py" for module in ["connection", *CLIENTS[service]]]
    for flaw, faults in {"right": "pause", **facts["FLAWS"]}.items():
        for use in USES:
            if use in left_out.get(flaw, []) + left_out.get("*", []):
                continue
            command = f"python3 -S -E worker.py {name} {flaw} {use}"
            case = {
                "name": f"{name}/{flaw}/{use}",
                "directory": ".",
                "files": files,
                "prepare": "python3 -S -E -m compileall -q .",
                "arguments": [command, "--service", ARGUMENTS.get(service, service)],
                "accepted": [facts["RIGHT"] if flaw == "right" else "bug"],
            }
            if flaw != "right":
                case["functions"] = functions_with(flaw, design)
            yield case, service, faults


def mark_sample(candidates: list[tuple[Json, str, str]]) -> None:
    """Ranks by a hash, so that a new design seldom changes the sample. No use occurs twice."""
    ranked = sorted(
        candidates,
        key=lambda one: hashlib.sha256(f"{SAMPLE_SEED} {one[0]['name']}".encode()).digest(),
    )
    uses = {"tasks"}  # Importing asyncio takes longer than a whole run.
    for wanted in SAMPLE:
        for case, service, faults in ranked:
            use = case["name"].rpartition("/")[2]
            if (service, case["accepted"][0]) == wanted and use not in uses:
                case["sample"] = ["--faults", faults]
                uses.add(use)
                break


def cases() -> list[Json]:
    candidates = [one for design in sorted(HERE.glob("designs/*.py")) for one in cases_of(design)]
    mark_sample(candidates)
    return [case for case, _, _ in candidates]
