#!/usr/bin/env bash
# Compares the speed of a built-in lock with the same lock as a plugin. It alternates between the
# two, and prints their runs per second by wall-clock time and by CPU time.
# Usage: bench/plugins.sh [BUILD [RUNS [ROUNDS]]]
#
# BUILD must contain the test plugins. The default is build/release, which `./dev test --preset release` builds.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=$(realpath "${1:-$here/../build/release}")
runs=${2:-1000}
rounds=${3:-5}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
TIMEFORMAT='%R %U %S'

# sweep NAME ARGUMENT...: appends a line to $work/NAME with the runs per second of wall-clock time
# and of CPU time, including child processes.
sweep() {
  local name=$1
  shift
  { time "$build/lockstep" sweep "$@" --runs "$runs" --faults pause --no-shrink --json -q \
    >"$work/json" || [[ $? == 1 ]]; } 2>"$work/time"
  grep '"digest"' "$work/json" >"$work/digest-$name"
  tail -n 1 "$work/time" | awk -v runs="$runs" '{ print runs / $1, runs / ($2 + $3) }' >>"$work/$name"
}

echo '| Workers | Built-in, runs per second | Plugin | Ratio | Built-in, runs per CPU second | Plugin | Ratio |'
echo '|--:|--:|--:|--:|--:|--:|--:|'
for workers in 1 2; do
  for ((round = 0; round < rounds; ++round)); do
    sweep built_in redis-setpx -j "$workers"
    sweep plug_in --plugin "$build/plugins/libstateful.so" redis-twin -j "$workers"
    cmp "$work/digest-built_in" "$work/digest-plug_in"
    paste "$work/built_in" "$work/plug_in" | tail -n 1 | awk -v workers="$workers" '
      { printf "| %d | %.0f | %.0f | %.2f | %.0f | %.0f | %.2f |\n", workers, $1, $3, $3 / $1, $2, $4, $4 / $2 }'
  done
done
