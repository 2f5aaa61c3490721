# shellcheck shell=bash
# Helpers that test packages in a minimal Debian chroot. The other scripts here source this file,
# and the chroot is removed when they exit. Exit code 77 means that this machine cannot run them.
source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
root=
suite=
trap 'leave_root; rm -rf --one-file-system "$work"' EXIT

# Caches the downloads of debootstrap and apt between runs.
cache=$source/build/roots

# enter_root [SUITE]: creates the chroot in which `inside` runs commands. SUITE defaults to the
# host's release.
enter_root() {
  suite=${1:-$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)}
  local base=$cache/$suite
  [[ $(id -u) == 0 ]] || { echo "needs root"; exit 77; }
  command -v debootstrap >/dev/null || { echo "needs debootstrap"; exit 77; }
  leave_root
  if [[ ! -d $base ]]; then
    mkdir -p "$cache"
    rm -rf --one-file-system "$base.part"
    debootstrap --variant=minbase "$suite" "$base.part" >"$work/debootstrap.log" 2>&1 ||
      { tail -n 3 "$work/debootstrap.log"; exit 77; }
    mv "$base.part" "$base"
  fi
  root=$work/$suite
  cp -a --reflink=auto "$base" "$root"
  [[ -s $root/etc/resolv.conf ]] || cp /etc/resolv.conf "$root/etc/resolv.conf"
  echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/unsafe-io"  # skips fsync
  mount -t proc proc "$root/proc"
  mount --bind /dev "$root/dev"
  mount --make-private "$root/dev"
  mkdir -p "$cache/$suite.archives"
  mount --bind "$cache/$suite.archives" "$root/var/cache/apt/archives"
  quietly apt-get -q update
}

leave_root() {
  local mount_point
  for mount_point in bare/proc proc dev var/cache/apt/archives ccache; do
    umount -l "${root:-$work/none}/$mount_point" 2>/dev/null || true
  done
  rm -rf --one-file-system "${root:-$work/none}"
  root=
}

# inside COMMAND...: runs a command in the chroot. It clears CCACHE_PREFIX, because the host's
# wrapper may not exist there, and keeps the locale, which is part of ccache's key.
inside() {
  chroot "$root" env DEBIAN_FRONTEND=noninteractive HOME=/root CCACHE_DIR=/ccache CCACHE_PREFIX= "$@"
}

# quietly COMMAND...: like `inside`, but prints the output only if the command fails.
quietly() { inside "$@" >"$work/output" 2>&1 || { tail -n 40 "$work/output"; exit 1; }; }

apt_install() { quietly apt-get -q install -y --no-install-recommends "$@"; }

# Shares the host's ccache with the chroot, if the host uses ccache.
share_ccache() {
  command -v ccache >/dev/null || return 0
  apt_install ccache
  mkdir -p "$root/ccache"
  mount --bind "$(ccache --get-config cache_dir)" "$root/ccache"
  mount --make-private "$root/ccache"
}

# Clones the committed sources into the chroot, and prints their URL there.
serve_repository() {
  git clone --quiet --bare "$source" "$root/lockstep.git"
  echo file:///lockstep.git
}

# test_new_project [NAME=VALUE...]: runs new_project.sh in the chroot with these variables.
test_new_project() {
  cp "$source"/tests/packages/{new_project.sh,fetch.cmake} "$root/"
  quietly env "$@" /new_project.sh
}
