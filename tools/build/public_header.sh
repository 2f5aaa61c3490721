#!/bin/sh
# public_header.sh SOURCE OUTPUT: copies a header for installation. Installed headers include each
# other as <lockstep/...>, because a user's project may have a "core/time.hpp" of its own.
set -eu
mkdir -p "$(dirname "$2")"
sed -E 's,^#include "(lockstep/|sdk/)?([^"]+)",#include <lockstep/\2>,' "$1" >"$2"
