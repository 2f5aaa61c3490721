#!/bin/sh
# Checks, as an ordinary user and outside the checkout, that the lockstep in PATH finds the bug of the
# example application, and that it can use a named cluster.
set -eux
test "$(id -u)" != 0
cd "$(mktemp -d "$HOME/example.XXXXXX")"

# finds TEXT ARGUMENT...: lockstep must exit with 1 and print the text.
finds() {
  text=$1 code=0
  shift
  lockstep "$@" >../output 2>&1 || code=$?
  cat ../output
  test $code = 1
  grep -q "$text" ../output
}

cp /examples/ticket_shop/* .
finds 'no seat is sold twice' test --runs 1
grep -q '^BUG' ../output

cp /examples/clusters/*.py .
lockstep run ./sentinel_worker.py --service redis-sentinel --duration 5s
