#!/usr/bin/env bash
# shared_case.sh LOCKSTEP NAME [TOOL]: scores the cases of shared_cases.toml that have this name.
set -euo pipefail
here=$(dirname "$0")
if [[ ! -d $here/../../../shared/cases ]]; then
  echo "skipped: ../shared/cases is not at hand"
  exit 77
fi
if ! command -v "${3:-sh}" >/dev/null; then
  echo "skipped: this case is built with $3"
  exit 77
fi
# A case takes minutes, so its result is kept beside the program, to explain a failure.
exec /usr/bin/python3 "$here/../../bench/accuracy.py" "$1" "$here/shared_cases.toml" --only "$2" -j1 \
  --restart --save "$(dirname "$1")/shared-cases"
