#!/usr/bin/env bash
# Follows the README as an ordinary user in a clean root: `git clone`, `./dev run` and
# `./dev install ~/.local`. Then deletes the clone and tests the installation. Only committed files
# are tested.
# Usage: git_clone.sh [SUITE [DIRECTORY]]. With DIRECTORY, it also makes the Debian packages and
# copies them there. Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
directory=${2:-}

enter_root "${1:-}"
apt_install git ca-certificates sudo
echo 'user ALL=(root) NOPASSWD: ALL' >"$root/etc/sudoers.d/user"
share_ccache
repository=$(serve_repository)
clone=$source  # the same path, so that ccache gets hits
inside install -d -o user -g user "$clone"
inside chmod go+x /root  # The path may be below it.
inside chown -R user: /lockstep.git
as_user git clone "$repository" "$clone"
as_user env -C "$clone" ./dev run
as_user env -C "$clone" ./dev install /home/user/.local
test -s "$root/home/user/.local/share/lockstep/playground.html"
if [[ -n $directory ]]; then
  as_user LOCKSTEP_REPOSITORY="${LOCKSTEP_REPOSITORY:-}" "$clone/dev" package --native --deb-only
  mkdir -p "$directory"
  cp "$root$clone"/build/packages/*.deb "$directory/"
fi
inside rm -rf "$clone" /etc/sudoers.d/user

test_installation /home/user/.local
apt_install libgtest-dev make
test_new_project PATH=/home/user/.local/bin:/usr/bin:/bin CXX=g++
echo "$suite: a clone was built and installed, and a project was built against it and tested"
