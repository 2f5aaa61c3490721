#!/usr/bin/env bash
# Builds and tests a new project that gets Lockstep with CMake's FetchContent, in a fresh chroot.
# Only committed files are tested.
# Usage: git_fetch.sh [SUITE]. Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"

enter_root "${1:-}"
# shellcheck disable=SC2046  # each package is a separate argument
apt_install git make libgtest-dev \
  $(sed -n 's/^\([^ ]*\) *| program .*/\1/p' "$source/tools/scripts/needs.sh")
share_ccache
repository=$(serve_repository)
"$source/build/release/lockstep" new lock mine --on redis -o "$root/new_project" -q
test_new_project FETCH="$repository"
echo "$suite: a project that fetches Lockstep by its URL was built and tested"
