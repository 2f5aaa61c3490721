#!/bin/sh
# test_runners.sh LOCKSTEP RUNNER: the manual's test for pytest, jest or go fails on a bug, shows it,
# passes once the lock is fixed, and fails when the bug returns.
# Exits with 77 if the runner is not installed.
set -eu
PATH=$(dirname "$1"):$PATH
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$(dirname "$0")"/test_runners/* "$work"
cd "$work"
case $2 in
  pytest) set -- pytest-3 ;;
  jest)
    command -v npm >/dev/null || exit 77
    echo '{}' >package.json
    npm install --silent --no-audit --no-fund --ignore-scripts jest@29
    set -- node_modules/.bin/jest
    ;;
  go) printf 'module locks\n' >go.mod && set -- go test ./... ;;
esac
command -v "$1" >/dev/null || exit 77

printf '[test]\ntarget = "%s"\nruns = 1\n[accept]\nrisks = "an example"\n' redis-setpx-del >lockstep.toml
if "$@" >output 2>&1; then echo "the test passed with a bug" && exit 1; fi
cat output
grep -q 'a lock that it did not own' output
sed -i s/redis-setpx-del/redis-setpx/ lockstep.toml
"$@"
sed -i s/redis-setpx/redis-setpx-del/ lockstep.toml
if "$@"; then echo "the pass came from a cache" && exit 1; fi
