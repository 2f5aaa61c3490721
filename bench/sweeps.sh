#!/usr/bin/env bash
# Compares two builds of lockstep on sweeps of four locks. It alternates between the builds, and
# prints the speedup of NEW over OLD by CPU time.
# Usage: bench/sweeps.sh OLD NEW [ROUNDS]
set -euo pipefail

old=$1 new=$2 rounds=${3:-15}
TIMEFORMAT='%U %S'

# seconds PROGRAM LOCK RUNS: prints the CPU time of one sweep.
seconds() {
  { time "$1" sweep "$2" --runs "$3" --faults pause,partition --no-shrink -j 1 -q >/dev/null 2>&1 ||
    [[ $? == 1 ]]; } 2>&1 | awk '{ print $1 + $2 }'
}

printf '%-12s %7s %7s %7s\n' lock least median most
for sweep in redis-setpx:800 redlock:200 etcd-mutex:200 zk-seq:300; do
  lock=${sweep%:*} runs=${sweep#*:}
  for ((round = 0; round < rounds; ++round)); do
    echo "$(seconds "$old" "$lock" "$runs") $(seconds "$new" "$lock" "$runs")"
  done | awk '{ print $1 / $2 }' | sort -g | awk -v lock="$lock" '
    { ratio[NR] = $1 }
    END { printf "%-12s %7.2f %7.2f %7.2f\n", lock, ratio[1], ratio[int((NR + 1) / 2)], ratio[NR] }'
done
