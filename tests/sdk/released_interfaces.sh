#!/usr/bin/env bash
# released_interfaces.sh PREFIX: the installation has the commands, flags, names, JSON fields, exit
# codes and headers of every release.
set -euo pipefail
here=$(dirname "$0")
# The sample campaign has failures, which no longer exit with 0 (CHANGELOG.md).
sort -u "$here"/../released/*/interface.txt | sed 's/^exit campaign 0$/exit campaign 1/' |
  /usr/bin/python3 "$here/interface.py" "$1" /dev/stdin
