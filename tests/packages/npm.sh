#!/usr/bin/env bash
# Installs the npm package into a project, as an ordinary user in a fresh chroot, and tests it.
# Usage: npm.sh PACKAGE TARBALL [SUITE]. Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
package=$1 tarball=$2 project=/home/user/shop

enter_root "${3:-}"
apt_install npm
install -m 644 "$package" "$root/lockstep.tgz"
cp -r "$source/examples/ticket_shop" "$root/"
as_user cp -r /ticket_shop $project
# Offline, npx cannot fall back to a registry's package of the same name.
in_project() { as_user env -C $project npm_config_offline=true "$@"; }
in_project npm install --save-dev --ignore-scripts /lockstep.tgz
expect_files_of "$tarball" "$root$project/node_modules/lockstep"
test_installation $project/node_modules/lockstep
test_interrupt $project/node_modules/.bin/lockstep

in_project sh -c 'npx lockstep test --runs 1; test $? = 1'
grep -q 'no seat is sold twice' "$work/output"
in_project sh -c 'npx lockstep --no-such-flag; test $? = 64'
echo "$suite: the npm package installs, and npx lockstep test finds the bug"
