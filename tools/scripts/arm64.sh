# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# `./dev arm64`: a cross build, and its tests under emulation. Sourced by ./dev.

# unpack_arm64 <directory> <package>...: unpacks Debian's arm64 packages and their dependencies. apt
# gets its own lists, so the machine does not become a multiarch system.
unpack_arm64() {
  local target=$1 work=$1.apt options file
  rm -rf "${work:?}/root"
  mkdir -p "$work"/{lists,archives}/partial "$work"/root/usr/{bin,sbin,lib}
  ln -s usr/{bin,sbin,lib} "$work/root/"
  : >"$work/status"
  options=(-q -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::Cache=$work"
    -o "Dir::State::Lists=$work/lists" -o "Dir::State::status=$work/status"
    -o Debug::NoLocking=true -o "APT::Sandbox::User=$(id -un)")
  say "Downloading arm64 packages (log: ${work#"$root"/}/log)"
  {
    apt-get "${options[@]}" update &&
      apt-get "${options[@]}" install -y --download-only --no-install-recommends "${@:2}"
  } >"$work/log" 2>&1 || die "apt-get cannot download them: $(grep -m 1 '^E:' "$work/log")"
  for file in "$work"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar -x --keep-directory-symlink -C "$work/root"
  done
  # An absolute link would lead to this machine's own files.
  find "$work/root" -type l -lname '/*' | while IFS= read -r file; do
    ln -sfnr "$work/root$(readlink "$file")" "$file"
  done
  mv "$work/root" "$target"
  rm -r "$work"
}

arm64_libraries() {
  packages_in program tests | cut -d'|' -f1 | grep -e '-dev$'
}

# build_arm64 <target...>
build_arm64() {
  local sysroot=$root/build/arm64/sysroot libraries
  need program arm64
  mapfile -t libraries < <(arm64_libraries)
  [[ -d $sysroot ]] || unpack_arm64 "$sysroot" "${libraries[@]}"
  configure arm64 LOCKSTEP_TESTS=ON ${LOCKSTEP_REPOSITORY:+"LOCKSTEP_REPOSITORY=$LOCKSTEP_REPOSITORY"}
  compile arm64 "$@"
}

compare_arm64_digests() {
  local runs=$1 tree=$root/build/arm64 reference
  reference=$(digests_of release "$runs" 1)
  qemu-aarch64 -L "$tree/sysroot" "$tree/lockstep_digests" "$runs" 1 >"$tree/digests.txt"
  diff "$reference" "$tree/digests.txt" || die "the digests of arm64 differ from this machine's"
  printf '%s scenarios gave the same digests on arm64 and %s\n' "$runs" "$(uname -m)"
}

# The guest has a kernel, Lockstep's libraries, and the programs that the tests run.
make_arm64_guest() {
  local libraries
  mapfile -t libraries < <(arm64_libraries)
  unpack_arm64 "$1" "${libraries[@]}" linux-image-arm64 busybox-static base-files base-passwd bash \
    dash coreutils diffutils findutils grep sed gawk hostname libc-bin netbase util-linux mount procps \
    iproute2 tzdata python3-redis python3-seccomp redis-server
  # The packages' installation scripts do not run, so these steps replace them.
  cp "$1/usr/share/base-passwd/passwd.master" "$1/etc/passwd"
  cp "$1/usr/share/base-passwd/group.master" "$1/etc/group"
  echo '127.0.0.1 localhost' >"$1/etc/hosts"
  ln -s gawk "$1/usr/bin/awk"
  rm -r "$1/var/run" "$1/var/lock"
  mkdir -p "$1/run/lock" "$1/mnt"
  ln -s ../run ../run/lock "$1/var/"
  /usr/bin/python3 -m compileall -qq -s "$1" -p / "$1"/usr/lib/python3*
  /sbin/depmod -b "$1" "$(ls "$1/lib/modules")"
}

test_in_arm64_machine() {
  local guest=$root/build/arm64/guest
  need arm64-vm
  build_arm64 lockstep programs_tests
  [[ -d $guest ]] || make_arm64_guest "$guest"
  "$root/tests/arm64/run_in_vm.sh" "$guest" tests/arm64/real_programs.sh
}

# do_arm64 [--machine] [RUNS]
do_arm64() {
  local machine=no runs=50 word
  for word in "$@"; do
    case $word in
      --machine) machine=yes ;;
      '' | *[!0-9]*) die "unknown argument \"$word\". Usage: ./dev arm64 [--machine] [RUNS]" 64 ;;
      *) runs=$word ;;
    esac
  done
  need program tests arm64
  build_arm64 lockstep_digests
  compare_arm64_digests "$runs"
  [[ $machine == no ]] || test_in_arm64_machine
}
