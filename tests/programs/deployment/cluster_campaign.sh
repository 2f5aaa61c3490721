#!/usr/bin/env bash
# A campaign of a cluster runs in two shards under GNU parallel, merges, and its failure replays.
# Usage: cluster_campaign.sh LOCKSTEP
set -euo pipefail
lockstep=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$(dirname "$0")"/../../../examples/clusters/{counter,sentinel_worker}.py "$work"
cd "$work"

# parallel exits with the number of shards that found a violation.
parallel "$lockstep" sweep ./sentinel_worker.py --service redis-sentinel --runs 8 --workers 1 \
  --faults partition,power-loss --shard '{}/2' --campaign 'shard-{}.sqlite' -q ::: 1 2 || [[ $? -le 2 ]]
"$lockstep" merge all.sqlite shard-1.sqlite shard-2.sqlite || [[ $? == 1 ]]
[[ $(sqlite3 all.sqlite 'SELECT count(*) FROM run') == 8 ]]
"$lockstep" campaign all.sqlite -o failures || [[ $? == 1 ]]
"$lockstep" run failures/failure.1.toml -o again | tee said || [[ $? == 1 ]]
[[ $(tr -s ' \n' ' ' <said) == *"two clients thought they held the lock"* ]]
"$lockstep" replay again || [[ $? == 1 ]]
