#!/usr/bin/env bash
# A named cluster survives a failover with one digest in separate processes.
# Usage: clusters.sh LOCKSTEP SERVICE WORKER [PROCESSES]
set -euo pipefail
lockstep=$1 service=$2 worker=$3 processes=${4:-2}
if [[ $service == consul* ]] && ! command -v consul >/dev/null; then
  echo "skipped: needs consul in PATH, which conda-forge has"
  exit 77
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LOCKSTEP_CACHE=$work/cache
cd "$(dirname "$0")/../../../examples/clusters"

# Exit code 1 is a violation, which these faults may cause.
"$lockstep" run "./$worker" --service "$service" --faults client-crash,server-restart,power-loss --duration 8s \
  -o "$work/run" -q || [[ $? == 1 ]]
grep -q '^\[\[faults\]\]' "$work/run/scenario.toml"
for ((i = 1; i < processes; i++)); do
  "$lockstep" replay "$work/run" -q || [[ $? == 1 ]]  # It exits with 3 if the digest differs.
done
