#!/usr/bin/env bash
# What a run of a real program costs, beside what the program costs without Lockstep, in turns:
# bench/workers.sh [BUILD [ROUNDS]]. Needs Debian's python3-redis and redis-server.
set -euo pipefail
shopt -s inherit_errexit

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
lockstep=$(realpath "${1:-$here/../build/release}")/lockstep
rounds=${2:-3}
work=$(mktemp -d)
cd "$work"
redis-server --port 0 --unixsocket redis.sock --save '' >/dev/null &
trap 'kill %1; rm -rf "$work"' EXIT
export PATH=/usr/bin:$PATH
TIMEFORMAT='%U %S'

# seconds COMMAND...: its processor time, children included.
seconds() {
  { time "$@" >said 2>&1 || { cat said >&3 && exit 1; }; } 3>&2 2>spent
  awk '{ print $1 + $2 }' spent
}

# each FEW MANY COMMAND...: what one more costs, where the command takes their number as its last
# word. The start drops out.
each() {
  local few many
  few=$(seconds "${@:3}" "$1")
  many=$(seconds "${@:3}" "$2")
  awk "BEGIN { print ($many - $few) / ($2 - $1) }"
}

# A violation is a result; an undecided sweep has not made its runs.
sweep() {
  "$lockstep" sweep "$1" --clients 3 --faults gc-pause --workers 1 --no-shrink -q --runs "$2" ||
    [[ $? == 1 ]]
}

# It holds no lock, so it is undecided.
draw() {
  "$lockstep" run "python3 -c 'import os; [os.urandom(8) for _ in range($1)]'" --clients 1 --service none ||
    [[ $? == 2 ]]
}

# The guide's worker without its two requests to the resource.
grep -v urlopen "$here/../examples/workers/worker.py" | grep -v urllib >lock_only.py

printf '%12s %10s %16s %6s %14s\n' "the guide's" 'lock only' 'without Lockstep' ratio interception
for ((round = 0; round < rounds; ++round)); do
  whole=$(each 2 12 sweep "$here/../examples/workers/worker.py")
  lock_only=$(each 2 12 sweep ./lock_only.py)
  alone=$(each 2 12 python3 "$here/workers_alone.py" redis.sock)
  call=$(each 0 100000 draw)
  awk "BEGIN { printf \"%10.2f s %8.2f s %14.2f s %6.1f %11.1f us\n\",
    $whole, $lock_only, $alone, $lock_only / $alone, $call * 1e6 }"
done
