#!/usr/bin/env bash
# sample.sh LOCKSTEP CASES: scores the sample of one kind. It fails if the kind has none.
set -euo pipefail
if [[ $("$1" doctor) == *seccomp=* && ${LOCKSTEP_REQUIRE_PROGRAMS:-0} == 0 ]]; then
  echo "skipped: real programs can't run here"
  exit 77
fi
exec /usr/bin/python3 "$(dirname "$0")/../../bench/accuracy.py" "$1" "$2" --sample --jobs 1
