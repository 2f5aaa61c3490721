# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Lockstep as others install it. Sourced by ./dev.

# The command, the public headers, the libraries and the manual, in a folder of the caller's choice.
do_install() {
  [[ $# == 1 ]] || die "install takes the folder to install into, such as ~/.local" 64
  program release
  cmake --install "$root/build/release" --prefix "$1" >"$root/build/install.log"
  say "Installed into $1 (build/install.log has the files)"
}

# build/packages: the Debian packages for this machine's Debian, and a tarball for any newer Linux.
# With --check, both are tried in clean roots of the named Debians, as root and with a network.
do_package() {
  local folder=$root/build/packages here suite
  make_packages "$folder"
  [[ ${1:-} == --check ]] || return 0
  shift
  [[ $# -gt 0 ]] || set -- bookworm trixie
  here=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  for suite in "$@"; do
    "$root/tests/packages/tarball.sh" "$folder"/lockstep-*.tar.gz "$suite"
    "$root/tests/packages/git_clone.sh" "$folder/$suite" "$suite"
    [[ $suite != "$here" ]] || cp "$folder"/*.deb "$folder/$suite/"
    "$root/tests/packages/deb.sh" "$folder/$suite" "$suite"
  done
  "$root/tests/packages/git_fetch.sh"
}

make_packages() {
  need program deb
  configure release LOCKSTEP_TESTS=OFF \
    ${LOCKSTEP_REPOSITORY:+"LOCKSTEP_REPOSITORY=$LOCKSTEP_REPOSITORY"}
  program release
  do_playground
  # Packages of one commit differ in nothing that the clock or the user's name decides.
  SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct)}
  export SOURCE_DATE_EPOCH
  rm -rf "$1"
  mkdir -p "$1"
  (cd "$1" && cpack -G DEB --config "$root/build/release/CPackConfig.cmake") >"$root/build/packages.log" 2>&1 ||
    die "cpack failed: $(grep -m 1 -A 2 Error "$root/build/packages.log")"
  rm -rf "$1/_CPack_Packages"
  "$root/tools/packaging/tarball/make.sh" "$root/build/release" "$1"
  say "Made in build/packages:"
  (cd "$1" && du -h -- *) >&2
}

# The Debian packages alone, in a clean root of this machine's Debian.
do_deb-check() {
  need program deb
  program release
  exec "$root/tests/packages/deb.sh" "$root/build/release"
}
