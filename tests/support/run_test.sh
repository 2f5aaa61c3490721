#!/usr/bin/env bash
# run_test.sh RESULTS LABEL NAME COMMAND...: runs one entry of CTest, which itself measures only
# wall-clock time. It writes the CPU time to RESULTS/NAME.cpu, and GoogleTest's report beside it.
mkdir -p "$1"
file=$1/${3//\//_}
label=$2
name=$3
shift 3
[[ $* != *--gtest_filter=* ]] || set -- "$@" "--gtest_output=xml:$file.xml"
"$@"
status=$?
{
  echo "$label $name"
  LC_ALL=C times
} >"$file.cpu"
exit "$status"
