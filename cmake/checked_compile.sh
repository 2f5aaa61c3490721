#!/usr/bin/env bash
# checked_compile.sh LOCKSTEP... -- COMPILER ARGUMENT...: compiles a plugin's source, unless it has a
# form of co_await that gcc miscompiles. The preprocessed text includes its headers and macros.
set -euo pipefail
lockstep=()
while [[ $1 != -- ]]; do
  lockstep+=("$1")
  shift
done
shift

preprocessed=$(mktemp)
trap 'rm -f "$preprocessed"' EXIT
preprocess=("$@")
for i in "${!preprocess[@]}"; do
  [[ ${preprocess[i]} != -o ]] || preprocess[i + 1]=$preprocessed
done
"${preprocess[@]}" -E -w
LOCKSTEP_PLUGIN='' "${lockstep[@]}" __check-awaits "$preprocessed"
"$@"
