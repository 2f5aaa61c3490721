#!/usr/bin/env bash
# Runs inside the arm64 virtual machine. The tutorial's worker must lose an update under a pause, with
# one digest in five processes, and the tests of the simulated kernel must pass.
set -euo pipefail
tree=$PWD/build/arm64
mkdir /home/tutorial
# shellcheck disable=SC2016  # The backticks are Markdown's.
sed -n '/<!-- file worker.py -->/,/^```$/p' docs/guide/your-worker.md | sed '1,2d;$d' >/home/tutorial/worker.py
cp "$tree/lockstep" /usr/bin/
chown nobody /home/tutorial
cd /home/tutorial
uname -srm

as_user() { HOME=$PWD setpriv --reuid=nobody --regid=nogroup --clear-groups "$@"; }

code=0
as_user lockstep run ./worker.py --faults pause --seed 3 -o out || code=$?
[[ $code == 1 ]] || { echo "error: expected exit code 1, got $code" && exit 1; }
python3 - <<'END'
import json
run = json.load(open("out/outcome.json"))
[lost] = [check for check in run["verdicts"] if check["property"] == "no-lost-update"]
assert lost["result"] == "fail", lost
print("first run: digest", run["digest"])
END
# A replay starts the programs again, and fails if its digest differs.
for _ in 2 3 4 5; do as_user lockstep replay out; done

LOCKSTEP_REQUIRE_PROGRAMS=1 "$tree/programs_tests" --gtest_brief=1
