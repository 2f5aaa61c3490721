#!/usr/bin/env bash
# In a fresh Debian, a new project fetches Lockstep by the URL of a repository (CMake's FetchContent), is
# built and judged: git_fetch.sh [SUITE]. What is not committed is not looked at. 77: not possible here.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"

enter_root "${1:-}"
# shellcheck disable=SC2046  # a word for each package
installs git make libgtest-dev $(sed -n 's/^\([^ ]*\) *| program .*/\1/p' "$source/tools/scripts/needs.sh")
share_ccache
repository=$(serve_repository)
"$source/build/release/lockstep" new lock mine --on redis -o "$root/new_project" -q
judge_new_project FETCH="$repository"
echo "$suite: a project fetched Lockstep by its URL, was built and judged"
