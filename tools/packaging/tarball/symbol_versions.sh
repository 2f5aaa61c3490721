#!/usr/bin/env bash
# symbol_versions.sh FILE...: fails if an executable or a library needs a symbol version that RHEL 9
# lacks. That system has glibc 2.34 and the runtime libraries of gcc 11.
set -euo pipefail
declare -A newest=([GLIBC]=2.34 [GLIBCXX]=3.4.29 [CXXABI]=1.3.13 [GCC]=11.0)

# A name such as GLIBC_ABI_DT_RELR sorts after all numbers, so it is too new as well.
is_too_new() {
  local limit=${newest[${1%%_*}]:-}
  [[ -n $limit ]] && ! printf '%s\n' "${1#*_}" "$limit" | sort --version-sort --check=quiet
}

status=0
for file in "$@"; do
  needed=$(LC_ALL=C readelf --wide --version-info "$file" |
    sed -n '/^Version needs/,$s/.* Name: \([^ ]*\) .*/\1/p')
  for version in $needed; do
    is_too_new "$version" || continue
    echo "error: ${file##*/} needs $version, which RHEL 9 lacks. Replace these symbols:" >&2
    readelf --wide --dyn-syms --demangle "$file" | grep -F "@$version " >&2 || true
    status=1
  done
done
exit $status
