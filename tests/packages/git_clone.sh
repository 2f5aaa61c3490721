#!/usr/bin/env bash
# Runs `git clone`, `./dev package` and `cmake --install` in a fresh chroot, and then builds and
# tests a new project against that installation. Only committed files are tested.
# Usage: git_clone.sh DIRECTORY [SUITE]. The Debian packages are copied to DIRECTORY.
# Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
directory=$1

enter_root "${2:-}"
apt_install git ca-certificates
share_ccache
repository=$(serve_repository)
clone=${source%/*}/lockstep  # the same depth as this clone, so that ccache gets hits
quietly git clone "$repository" "$clone"
quietly env LOCKSTEP_REPOSITORY="${LOCKSTEP_REPOSITORY:-}" "$clone/dev" package
mkdir -p "$directory"
cp "$root$clone"/build/packages/*.deb "$directory/"
quietly cmake --install "$clone/build/release" --prefix /usr/local
apt_install libgtest-dev make
test_new_project CXX=g++
echo "$suite: a clone was built and installed, and a project was built against it and tested"
