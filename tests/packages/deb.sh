#!/usr/bin/env bash
# Installs both Debian packages in a fresh chroot, runs the command, and builds and tests projects
# against them. Then purges the packages and checks that no file is left.
# Usage: deb.sh DIRECTORY [SUITE]. DIRECTORY has the packages, or is a build tree to make them from.
# Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
directory=$1

if [[ -f $directory/CPackConfig.cmake ]]; then
  (cd "$work" && cpack -G DEB --config "$directory/CPackConfig.cmake" >cpack.log 2>&1) ||
    { cat "$work/cpack.log"; exit 1; }
  directory=$work
fi
enter_root "${2:-}"
cp "$directory"/lockstep_*_"$(dpkg --print-architecture)".deb "$root/lockstep.deb"
cp "$directory"/lockstep-dev_*_"$(dpkg --print-architecture)".deb "$root/lockstep-dev.deb"
! inside sh -c 'command -v lockstep' || { echo "lockstep is already installed"; exit 1; }

# The command works without the development package.
apt_install /lockstep.deb
inside lockstep --version
quietly lockstep sweep redis-setpx --faults pause --runs 50 --expect violation -q
quietly lockstep demo -o /tmp/demo
inside sh -c 'test -s /usr/share/bash-completion/completions/lockstep'
inside rm -rf /tmp/demo
test_installation /usr

# A user's projects build against the development package.
apt_install /lockstep-dev.deb g++ cmake make libgtest-dev
cp -a "$source/examples/fenced_redis_lock" "$root/example"
quietly cmake -S /example -B /example/build
quietly cmake --build /example/build
quietly ctest --test-dir /example/build --output-on-failure
quietly lockstep sweep --plugin /example/build/libfenced_lock.so fenced-lock --resource fence-all \
  --faults pause --runs 50
test_new_project CXX=g++
inside sh -c 'rm -rf /example /new_project.sh /fetch.cmake /tmp/*'

quietly dpkg --purge lockstep-dev lockstep
left=$(inside find / -xdev -name '*lockstep*' -not -path '/proc/*' -not -path '/dev/*' \
  -not -path '/lockstep.deb' -not -path '/lockstep-dev.deb' -not -path '/var/log/*' \
  -not -path '/var/lib/apt/*' -not -path '/var/cache/*')
[[ -z $left ]] || { echo "left behind: $left"; exit 1; }
echo "$suite: both packages install, work and purge cleanly"
