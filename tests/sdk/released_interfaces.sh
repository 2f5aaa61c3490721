#!/usr/bin/env bash
# released_interfaces.sh PREFIX: the installation has the commands, flags, names, JSON fields, exit
# codes and headers of every release.
set -euo pipefail
here=$(dirname "$0")
sort -u "$here"/../released/*/interface.txt | /usr/bin/python3 "$here/interface.py" "$1" /dev/stdin
