# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Installs and packages Lockstep. Sourced by ./dev.

# Installs the command, the public headers, the libraries and the manual.
do_install() {
  [[ $# == 1 ]] || die "install takes the folder to install into, such as ~/.local" 64
  program release
  cmake --install "$root/build/release" --prefix "$1" >"$root/build/install.log"
  say "Installed into $1 (build/install.log has the files)"
}

# Writes Debian packages and a portable tarball to build/packages. With --check, it tests both in
# clean chroots of the named Debian releases, which needs root and a network.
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
  # The packages are reproducible: they do not depend on the time or the user.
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

# Tests only the Debian packages, in a clean chroot of this machine's Debian release.
do_deb-check() {
  need program deb
  program release
  exec "$root/tests/packages/deb.sh" "$root/build/release"
}
