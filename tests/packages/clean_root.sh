# shellcheck shell=bash
# Helpers that test packages in a minimal Debian chroot. The other scripts here source this file,
# and the chroot is removed when they exit. Exit code 77 means that this machine cannot run them.
source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
root=
suite=
ccache=
trap 'save_downloads; rm -rf --one-file-system "$work"' EXIT

# Caches the downloads of debootstrap and apt between runs.
cache=$source/build/roots

# Roots get copies, because apt locks its directory and several scripts may run at once.
copy_debs() { find "$1" -maxdepth 1 -name '*.deb' -exec cp -pu --reflink=auto -t "$2" {} +; }
save_downloads() { [[ -z $root ]] || copy_debs "$root/var/cache/apt/archives" "$cache/$suite.archives" || true; }

# enter_root [SUITE]: creates the chroot in which `inside` runs commands. SUITE defaults to the
# host's release.
enter_root() {
  suite=${1:-$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)}
  local base=$cache/$suite
  [[ $(id -u) == 0 ]] || { echo "skipped: needs root"; exit 77; }
  command -v debootstrap >/dev/null || { echo "skipped: needs debootstrap"; exit 77; }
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
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"  # Packages must not start servers.
  chmod +x "$root/usr/sbin/policy-rc.d"
  mkdir -p "$cache/$suite.archives"
  copy_debs "$cache/$suite.archives" "$root/var/cache/apt/archives"
  quietly apt-get -q update
  quietly useradd --create-home user
}

# Runs in new namespaces, so no mount or process outlives the command. Linux refuses user namespaces
# after a plain chroot, so the directory first becomes the root of the mount namespace.
switch_root() {
  local directory=$1 compiler_cache=$2
  set -e
  mount --bind "$directory" "$directory"
  cd "$directory"
  mount -t proc proc proc
  mount --rbind /dev dev
  mount -t tmpfs tmpfs dev/shm
  [[ -z $compiler_cache ]] || mount --bind "$compiler_cache" ccache
  mount --move . /
  exec chroot . "${@:3}"
}

# inside COMMAND...: runs a command as root in the clean root. It clears CCACHE_PREFIX, because the
# host's wrapper may not exist there, and keeps the locale, which is part of ccache's key.
inside() {
  unshare --mount --pid --kill-child bash -c "$(declare -f switch_root)"'; switch_root "$@"' - \
    "$root" "$ccache" \
    env -u TMPDIR -u XDG_CACHE_HOME -u LOCKSTEP_CACHE PATH=/usr/sbin:/usr/bin HOME=/root \
    DEBIAN_FRONTEND=noninteractive CCACHE_DIR=/ccache CCACHE_PREFIX= "$@"
}

# quietly COMMAND...: like `inside`, but prints the output only if the command fails.
quietly() { inside "$@" >"$work/output" 2>&1 || { tail -n 40 "$work/output"; exit 1; }; }

# as_user [NAME=VALUE...] COMMAND...: like `quietly`, but as an ordinary user.
as_user() {
  quietly setpriv --reuid user --regid user --init-groups env -C /home/user HOME=/home/user USER=user \
    LOGNAME=user PATH=/usr/bin CCACHE_READONLY=1 CCACHE_NOSTATS=1 CCACHE_TEMPDIR=/home/user/.ccache "$@"
}

apt_install() { quietly apt-get -q install -y --no-install-recommends "$@"; }

# Shares the host's ccache with the chroot, if the host uses ccache.
share_ccache() {
  command -v ccache >/dev/null || return 0
  # The cache has hits only if the system headers are the host's, which has security updates.
  echo "deb http://deb.debian.org/debian-security $suite-security main" >>"$root/etc/apt/sources.list"
  quietly apt-get -q update
  apt_install ccache
  mkdir -p "$root/ccache"
  ccache=$(ccache --get-config cache_dir)
}

# Clones the committed sources into the chroot, and prints their URL there.
serve_repository() {
  git clone --quiet --bare --no-hardlinks "$source" "$root/lockstep.git"
  echo file:///lockstep.git
}

# test_installation PREFIX: tests the example application and the shipped files as an ordinary user.
test_installation() {
  # shellcheck disable=SC2046  # each package is a separate argument
  apt_install $(grep -v '^#' "$source/tools/container/packages.txt")
  cp -r "$source/examples" "$source"/tests/packages/{example_app,shipped_files}.sh "$root/"
  as_user PATH="$1/bin:/usr/bin" /example_app.sh
  echo "$suite: as an ordinary user, $1/bin/lockstep test finds the bug of the example application"
  as_user LOCKSTEP_REQUIRE_PROGRAMS=1 /shipped_files.sh "$1"
  inside sh -c 'rm -rf /examples /home/user/example.* /home/user/.cache'
}

# test_interrupt COMMAND: SIGTERM must reach Lockstep, which then exits with 130.
test_interrupt() {
  # shellcheck disable=SC2016  # the inner shell expands these
  as_user sh -c 'timeout --foreground --preserve-status --kill-after 30 3 "$0" sweep redis-setpx \
    --resource same-store --runs 100000000; test $? = 130' "$1"
}

# expect_files_of TARBALL DIRECTORY: the directory must have every file of the tarball, which must
# include the playground. Executables must stay executable.
expect_files_of() {
  local tree=$work/tarball file
  mkdir "$tree"
  tar -xzf "$1" -C "$tree" --strip-components=1
  [[ -s $tree/share/lockstep/playground.html ]] || { echo "the playground is missing"; exit 1; }
  while IFS= read -r file; do
    cmp "$tree/$file" "$2/$file"
    [[ ! -x $tree/$file || -x $2/$file ]] || { echo "$file is not executable"; exit 1; }
  done < <(find "$tree" -type f -printf '%P\n')
}

# test_new_project [NAME=VALUE...]: runs new_project.sh in the chroot with these variables.
test_new_project() {
  cp "$source"/tests/packages/{new_project.sh,fetch.cmake} "$root/"
  quietly env "$@" /new_project.sh
}
