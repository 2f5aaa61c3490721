#!/bin/sh
# shipped_files.sh PREFIX: checks that an installed Lockstep finds the files that come with it, from
# a directory outside the checkout, and that it writes nothing into its prefix.
set -eux
prefix=$1
lockstep=$prefix/bin/lockstep
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export LOCKSTEP_CACHE="$work/a cache"
before=$(find "$prefix/share/lockstep")

"$lockstep" doctor >doctor.txt
test -s "$(sed -n 's/^yes  seccomp profile *//p' doctor.txt)"

if [ -f "$prefix/share/lockstep/playground.html" ]; then
  "$lockstep" playground -o page.html
  cmp page.html "$prefix/share/lockstep/playground.html"
else
  "$lockstep" playground -o page.html 2>&1 | grep '\./dev playground'
fi

if grep 'seccomp=' doctor.txt && [ "${LOCKSTEP_REQUIRE_PROGRAMS:-0}" = 0 ]; then
  echo "skipped: real programs can't run here"
  exit 77
fi
mkdir libraries # A project's unrelated directory must not hide the test programs.
code=0
"$lockstep" libraries flock --faults contention,pause --runs 1 >table.txt || code=$?
cat table.txt
test $code = 0
grep -E '^  PASS +flock +passed contention, pause$' table.txt
# The run above needed all of its packages, so this downloads nothing.
"$lockstep" libraries --install flock | grep 'Installed 1 of 1'
test "$(find "$prefix/share/lockstep")" = "$before"
