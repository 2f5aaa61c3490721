#!/usr/bin/env bash
# released_interfaces.sh PREFIX CHECKER: the installation has the commands, flags, names, JSON fields,
# exit codes and headers of every release. The checker is optional test data.
set -euo pipefail
[[ -f $2 ]] || { echo "skipped: absent: $2" && exit 77; }
sort -u "$(dirname "$0")"/../released/*/interface.txt | /usr/bin/python3 "$2" "$1" /dev/stdin
