#!/usr/bin/python3 -B
"""container_profile_test.py LOCKSTEP: tests tools/container/seccomp.json as a real filter."""

import copy
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from images.image_builder import busybox, save_image

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from slow import slow  # noqa: E402

SOURCE = Path(__file__).resolve().parents[2]
PROFILE = json.loads((SOURCE / "tools/container/seccomp.json").read_text())
LOCKSTEP = os.path.abspath(sys.argv.pop(1))
CLONE_NEWIPC, CLONE_NEWNET = 0x08000000, 0x40000000

# A worker that reports what it observes as the names of locks, which the history records.
PROBE = """
import ctypes, json, os, socket, sys, time

def report(fact):
    for verb in "holds", "releases":
        print(json.dumps({verb: "fact:" + fact}), flush=True)

libc = ctypes.CDLL(None)
socket.create_server(("", 8000))
if libc.personality(ctypes.c_ulong(0xffffffff)) & 0x40000:
    report("fixed addresses")
if os.readlink("/proc/self/ns/net") != sys.argv[1]:
    report("own network")
# Without namespaces, the segment would stay on the host.
is_new = os.getppid() == 1 and libc.shmget(42, 4096, 0o3600) >= 0  # IPC_CREAT | IPC_EXCL
if os.path.exists("booted") and is_new:
    report("fresh IPC after a reboot")
open("booted", "w").close()
os.sync()
report("own disk")
time.sleep(100)
"""
ALL_FACTS = {"fixed addresses", "own network", "fresh IPC after a reboot", "own disk"}

SCENARIO = f"""
schema_version = 2
lock = "program"
clients = 1
duration = "3s"

[programs]
command = "/usr/bin/python3 probe.py '{os.readlink('/proc/self/ns/net')}'"
services = ["none"]

[[faults]]
kind = "power-loss"
targets = ["client-1"]
at = "1s"
lasts = "100ms"
"""

PAUSE = """
schema_version = 2
lock = "program"
clients = 2
duration = "16s"
programs.command = "/usr/bin/python3 worker.py"
faults = [{ kind = "pause", targets = ["self"], step = "read", lasts = "13s" }]
"""


def run_under(profile, *command, **variables):
    """Returns the command's output, and the history that it saved in out/."""
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        work = Path(name)
        (work / "profile.json").write_text(json.dumps(profile))
        (work / "probe.py").write_text(PROBE)
        (work / "probe.toml").write_text(SCENARIO)
        (work / "pause.toml").write_text(PAUSE)
        shutil.copy(SOURCE / "examples/workers/worker.py", work)
        if os.getuid() == 0:
            shutil.chown(work, 65534, 65534)
        output = subprocess.run(
            [SOURCE / "tests/programs/container_exec.py", "profile.json", *command],
            cwd=work, env={"PATH": "/usr/bin:/bin", "HOME": name, **variables}, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300).stdout
        history = work / "out/history.jsonl"
        return output, history.read_text() if history.exists() else ""


def facts_under(profile):
    output, history = run_under(profile, LOCKSTEP, "run", "probe.toml", "-o", "out")
    return set(re.findall(r'fact:([^"]+)', history)), output


def pid_in_image(profile):
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        os.chmod(name, 0o755)
        save_image(f"{name}/a.tar", [busybox()], Cmd=["sh", "-c", 'echo {\\"holds\\":\\"p$$\\"}'])
        Path(name, "lockstep.toml").write_text('app.image = "a.tar"')
        output, history = run_under(profile, LOCKSTEP, "run", name, "-o", "out")
    return (re.findall(r'"p(\d)"', history) or [output])[0]


def is_addition(rule):
    return rule["comment"].startswith("Beyond Docker's default")


def purpose_of(name, rule):
    if name == "unshare":
        flag = rule["args"][0]["value"]
        return {CLONE_NEWIPC: "fresh IPC after a reboot", CLONE_NEWNET: "own network"}[flag]
    return "fixed addresses" if name == "personality" else "own disk"


class Profile(unittest.TestCase):
    def test_the_example_worker_loses_an_update_under_a_pause(self):
        output, _ = run_under(PROFILE, LOCKSTEP, "run", "pause.toml")
        self.assertRegex(output, r"(?s)\ARISK .*<- \d+ updates? lost")

    @slow
    def test_a_sweep_finishes_if_proc_is_masked(self):
        output, _ = run_under(PROFILE, LOCKSTEP, "sweep", "pause.toml", "--runs", "3", "-j", "1",
                              "--no-shrink", MASK_PROC="1")
        self.assertRegex(output, r"\ARISK .*updates lost in 3 of 3 runs")

    def test_nodes_are_fully_isolated(self):
        facts, output = facts_under(PROFILE)
        self.assertEqual(facts, ALL_FACTS, output)

    @slow
    def test_each_addition_to_dockers_default_is_needed(self):
        additions = [(index, name) for index, rule in enumerate(PROFILE["syscalls"])
                     if is_addition(rule) for name in rule["names"]]
        self.assertEqual(len(additions), 10)  # tools/packaging/README.md lists them.
        for index, name in additions:
            smaller = copy.deepcopy(PROFILE)
            rule = smaller["syscalls"][index]
            rule["names"].remove(name)
            with self.subTest(name=name, rule=rule["comment"]):
                if "PID 1" in rule["comment"]:
                    self.assertEqual([pid_in_image(PROFILE), pid_in_image(smaller)], ["1", "2"])
                    continue
                facts, output = facts_under(smaller)
                self.assertNotIn("container_exec.py", output)
                self.assertNotIn(purpose_of(name, rule), facts)

    def test_doctor_explains_the_options_if_the_additions_are_missing(self):
        rules = [rule for rule in PROFILE["syscalls"] if not is_addition(rule)]
        output, _ = run_under({**PROFILE, "syscalls": rules}, LOCKSTEP, "doctor")
        self.assertRegex(output, r"no +your own programs")
        self.assertRegex(output, r"--security-opt seccomp=.*seccomp\.json")

    def test_the_process_has_no_capabilities_and_other_namespaces_are_refused(self):
        output, _ = run_under(PROFILE, "/bin/sh", "-c",
                              "grep CapPrm /proc/self/status; unshare --user --uts true")
        self.assertRegex(output, r"CapPrm:\s0+\n.*Operation not permitted")

    def test_every_syscall_that_lockstep_simulates_reaches_it(self):
        # If two filters disagree, an error wins over a notification (seccomp(2)).
        table = (SOURCE / "programs/syscalls/table.hpp").read_text()
        simulated = set(re.findall(r"^ +X\((\w+)\)", table, re.MULTILINE))
        self.assertIn("socket", simulated)
        listed = {name for rule in PROFILE["syscalls"] for name in rule["names"]}
        self.assertEqual(simulated - listed, set())


def skip_without_user_namespaces():
    unfiltered = {**PROFILE, "defaultAction": "SCMP_ACT_ALLOW", "syscalls": []}
    refusal, _ = run_under(unfiltered, "/usr/bin/unshare", "-Urmpf", "--mount-proc", "true")
    if refusal.startswith("unshare:") and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "0") == "0":
        print("skipped: needs user namespaces:", refusal)
        sys.exit(77)


if __name__ == "__main__":
    skip_without_user_namespaces()
    unittest.main()
