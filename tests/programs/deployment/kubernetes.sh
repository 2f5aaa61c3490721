#!/usr/bin/env bash
# Three candidates elect a leader with client-go, against a real API server.
# Usage: kubernetes.sh LOCKSTEP digest|test
set -euo pipefail
lockstep=$1 check=$2
installed=$(realpath -m "$(dirname "$0")/../../../build/libraries")
candidate=$installed/go/client-go/client-go
if [[ ! -x $candidate || ! -x $installed/conda/bin/kube-apiserver ]]; then
  echo "skipped: needs client-go and kube-apiserver, which ./dev libraries installs"
  exit 77
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LOCKSTEP_CACHE=$work/cache PATH=$installed/conda/bin:$PATH
cd "$work"
cp "$candidate" candidate

if [[ $check == digest ]]; then
  # Exit code 1 is a violation, which these faults may cause.
  "$lockstep" run ./candidate --service kubernetes --faults pause,client-crash --fault-every 5s \
    --duration 15s -o run -q || [[ $? == 1 ]]
  grep -q '^\[\[faults\]\]' run/scenario.toml
  grep -q '"holds"' run/node.client-*.log
  for ((i = 2; i <= 10; i++)); do
    ((i < 10)) || LOCKSTEP_CACHE=$work/other  # The last process prepares the servers again.
    "$lockstep" replay run -q || [[ $? == 1 ]]  # It exits with 3 if the digest differs.
  done
else
  # client-go issues no fencing tokens, so a leader that is paused beyond its lease is a risk.
  "$lockstep" test ./candidate --service kubernetes --json >result.json || [[ $? == 1 ]]
  python3 - <<'END'
import json

result = json.load(open("result.json"))
print(result["status"], result["lease_ms"], [each["id"] for each in result["findings"]])
assert 10_000 <= result["lease_ms"] <= 16_000
assert "pause" in [each["id"] for each in result["findings"]]
END
fi
