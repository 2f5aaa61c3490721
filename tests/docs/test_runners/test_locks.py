"""Runs `lockstep test` from pytest."""
import json
import subprocess


def test_locks_protect_the_data():
    run = subprocess.run(["lockstep", "test", "--json"], stdout=subprocess.PIPE, check=False)
    result = json.loads(run.stdout)
    assert result["status"] == "pass", result.get("summary") or result["error"]
