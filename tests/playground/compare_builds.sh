#!/usr/bin/env bash
# Runs random scenarios in the native build and the browser build, and compares the results.
# Usage: compare_builds.sh LOCKSTEP_NATIVE_RUNS PLAYGROUND.wasm RUNS
# Exits with 77, which ctest reports as skipped, if the playground is not built or node is missing.
set -euo pipefail

native_runs=$1 simulator=$2 runs=$3
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
[[ -f $simulator ]] || { echo "skipped: no $simulator; ./dev playground builds it" && exit 77; }
command -v node >/dev/null || { echo "skipped: no node here" && exit 77; }
"$native_runs" "$runs" | node "$here/compare_builds.mjs" "$simulator"
