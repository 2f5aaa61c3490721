#!/usr/bin/env bash
# The steps of action.yml, with a release that is a folder here: action.sh
set -euo pipefail
source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
version=$(sed -n 's/^project(lockstep VERSION \([0-9.]*\).*/\1/p' "$source/CMakeLists.txt")
name=lockstep-$version-linux-$(uname -m)

# GitHub unpacks an action into a folder of this form.
action=$work/_actions/somebody/lockstep/v$version
mkdir -p "$action/tools/packaging"
cp "$source/tools/packaging/action.sh" "$action/tools/packaging/"
cp "$source/CMakeLists.txt" "$action/"

export GITHUB_SERVER_URL=file://$work/github GITHUB_OUTPUT=$work/output GITHUB_PATH=$work/path
export GITHUB_ENV=$work/env RUNNER_TOOL_CACHE=$work/tools
release=$work/github/somebody/lockstep/releases/download/v$version

# What a step has written for the next, by its name.
output() { sed -n "s/^$1=//p" "$GITHUB_OUTPUT" | tail -n 1; }
expect() { [[ $1 == "$2" ]] || { echo "line ${BASH_LINENO[0]}: \"$1\", not \"$2\""; exit 1; }; }

# Without a release: a key that depends on the sources and on nothing else.
"$action/tools/packaging/action.sh" get 2>/dev/null
expect "$(output built)" no
key=$(output key)
"$action/tools/packaging/action.sh" get 2>/dev/null
expect "$(output key)" "$key"
echo '# changed' >>"$action/CMakeLists.txt"
"$action/tools/packaging/action.sh" get 2>/dev/null
[[ $(output key) != "$key" ]] || { echo "other sources, and the same key"; exit 1; }

# With one.
mkdir -p "$release" "$work/$name/bin" "$work/$name/lib/cmake/lockstep"
printf '#!/bin/sh\necho "lockstep %s"\n' "$version" >"$work/$name/bin/lockstep"
chmod +x "$work/$name/bin/lockstep"
echo 'set(lockstep_made_by "GNU 12")' >"$work/$name/lib/cmake/lockstep/lockstep-made-by.cmake"
tar -C "$work" -czf "$release/$name.tar.gz" "$name"
"$action/tools/packaging/action.sh" get
expect "$(output built)" yes
expect "$(env -u CXX "$action/tools/packaging/action.sh" use)" "lockstep $version"
expect "$(cat "$GITHUB_PATH")" "$(output folder)/bin"
! command -v g++-12 >/dev/null || expect "$(cat "$GITHUB_ENV")" CXX=g++-12
echo "the action takes the release, and tells what to build where there is none"
