#!/usr/bin/env bash
# Sweeps four locks with two builds of the program, in turns, and prints how many times the second
# one's runs a second are those of the first, by processor time: bench/sweeps.sh OLD NEW [ROUNDS].
set -euo pipefail

old=$1 new=$2 rounds=${3:-15}
TIMEFORMAT='%U %S'

# seconds PROGRAM LOCK RUNS
seconds() {
  { time "$1" sweep "$2" --runs "$3" --faults gc-pause,partition --no-shrink -j 1 -q >/dev/null 2>&1 ||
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
