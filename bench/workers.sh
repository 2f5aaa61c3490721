#!/usr/bin/env bash
# Compares the CPU time of a real program under Lockstep with that of the same program alone.
# Usage: bench/workers.sh [BUILD [ROUNDS]]. Needs Debian's python3-redis and redis-server.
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

# seconds COMMAND...: prints the command's CPU time, including child processes.
seconds() {
  { time "$@" >output 2>&1 || { cat output >&3 && exit 1; }; } 3>&2 2>cpu_time
  awk '{ print $1 + $2 }' cpu_time
}

# marginal_cost FEW MANY COMMAND...: prints the CPU time of one more iteration, without the startup
# time. The command takes the number of iterations as its last argument.
marginal_cost() {
  local few many
  few=$(seconds "${@:3}" "$1")
  many=$(seconds "${@:3}" "$2")
  awk "BEGIN { print ($many - $few) / ($2 - $1) }"
}

# A violation (exit code 1) is fine. An inconclusive sweep fails, because it did not do all runs.
sweep() {
  "$lockstep" sweep "$1" --clients 3 --faults pause --workers 1 --no-shrink -q --runs "$2" ||
    [[ $? == 1 ]]
}

# Makes $1 intercepted syscalls. The program takes no lock, so the run is inconclusive (code 2).
make_syscalls() {
  "$lockstep" run "python3 -c 'import os; [os.urandom(8) for _ in range($1)]'" --clients 1 --service none ||
    [[ $? == 2 ]]
}

# The guide's worker without its two requests to the resource.
grep -v urlopen "$here/../examples/workers/worker.py" | grep -v urllib >lock_only.py

echo '| Whole worker | Only its lock | The same without Lockstep | Ratio | One intercepted call |'
echo '|--:|--:|--:|--:|--:|'
for ((round = 0; round < rounds; ++round)); do
  whole=$(marginal_cost 2 12 sweep "$here/../examples/workers/worker.py")
  lock_only=$(marginal_cost 2 12 sweep ./lock_only.py)
  alone=$(marginal_cost 2 12 python3 "$here/workers_alone.py" redis.sock)
  call=$(marginal_cost 0 100000 make_syscalls)
  awk "BEGIN { printf \"| %.2f s | %.2f s | %.2f s | %.1f | %.1f µs |\n\",
    $whole, $lock_only, $alone, $lock_only / $alone, $call * 1e6 }"
done
