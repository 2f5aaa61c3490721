#!/usr/bin/env bash
# Runs the tarball's command in a chroot that has only glibc and gcc's runtime. Then builds and tests
# a new project against the unpacked tarball, in a fresh Debian chroot.
# Usage: tarball.sh FILE [SUITE]. Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
tarball=$1

enter_root "${2:-}"

# This chroot has only those libraries, /tmp and /proc, where the program finds its own path. It has
# no shell.
bare=$root/bare
mkdir -p "$bare"/{usr/lib,usr/lib64,proc,tmp,lockstep}
ln -s usr/lib usr/lib64 "$bare"
inside sh -c 'dpkg -L libc6 libstdc++6 libgcc-s1 | grep "\.so[.0-9]*$" |
  xargs cp --parents --dereference --target-directory=/bare'
tar -xzf "$tarball" -C "$bare/lockstep" --strip-components=1
quietly unshare --mount-proc=/bare/proc chroot /bare /lockstep/bin/lockstep demo -o /tmp/demo
grep -rq 'belief-exclusion' "$bare/tmp/demo"
rm -rf --one-file-system "$bare"

# A user unpacks the tarball in their home directory.
install -m 644 "$tarball" "$root/lockstep.tar.gz"
as_user tar -xzf /lockstep.tar.gz
bin=$(cd "$root" && echo home/user/lockstep-*/bin)
as_user "/$bin/lockstep" demo -o /tmp/demo
as_user "/$bin/lockstep" sweep redis-setpx --faults pause --runs 50 --expect violation -q
test_installation "/${bin%/bin}"
compiler=g++-$(sed -n 's/.*GNU \([0-9]*\).*/\1/p' "$root/${bin%/bin}"/lib/cmake/lockstep/lockstep-made-by.cmake)
apt_install "$compiler" cmake make
test_new_project PATH="/$bin:/usr/bin:/bin" CXX="$compiler"
echo "$suite: the tarball needs only glibc and libstdc++, and a project was built against it and tested"
