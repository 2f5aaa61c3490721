# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Installs and packages Lockstep. Sourced by ./dev.

# Installs the command, its data, the playground, the public headers, the libraries and the manual.
do_install() {
  local usage="Usage: ./dev install [--no-playground] PREFIX" playground=yes prefixes=() word
  for word in "$@"; do
    case $word in
      --no-playground) playground=no ;;
      -*) die "unknown option \"$word\". $usage" 64 ;;
      *) prefixes+=("$word") ;;
    esac
  done
  [[ ${#prefixes[@]} == 1 ]] || die "install needs one directory, for example: ./dev install ~/.local" 64
  program release
  # The playground needs a second compiler. Everything else works without it. CMake installs any
  # page that exists, so one from older sources must not remain.
  if [[ $playground == no ]] || ! "$root/dev" playground; then
    playground=no
    rm -f "$root/build/playground/playground.html"
  fi
  cmake --install "$root/build/release" --prefix "${prefixes[0]}" >"$root/build/install.log"
  say "Installed into ${prefixes[0]} (build/install.log lists the files)"
  [[ $playground == yes ]] ||
    say "The playground is not included. To add it, run: ./dev install $(printf %q "${prefixes[0]}")"
}

debian_release() { sed -n 's/^VERSION_CODENAME=//p' /etc/os-release; }

# Writes all packages to build/packages. On x86-64, it also cross-builds them for arm64, except for
# the image, whose installation scripts must run on their own architecture.
do_package() {
  local folder=$root/build/packages cross=no check=no source=yes suites=() word
  local portable=(tarball wheel npm) image=(image)
  [[ $(uname -m) != x86_64 ]] || cross=yes
  for word in "$@"; do
    case $check:$word in
      *:--native) cross=no ;;
      *:--no-image) image=() ;;
      *:--deb-only) portable=() image=() ;;
      *:--no-source) source=no ;;
      *:--check) check=yes ;;
      yes:[a-z]*) suites+=("$word") ;;
      *) die "unknown argument \"$word\". Run \`./dev help\` to list the options of package" 64 ;;
    esac
  done
  if [[ ${#portable[@]} -gt 0 && $(debian_release) != bookworm ]]; then
    say "Building only the Debian packages. The others need Debian 12, to run on glibc 2.34."
    portable=() image=()
  fi
  need program deb ${portable:+wheel} "${image[@]}"
  program release
  do_playground
  rm -rf "$folder"
  package_preset release "$folder" "${portable[@]}" "${image[@]}"
  if [[ $cross == yes ]]; then
    build_arm64 lockstep
    package_preset arm64 "$folder" "${portable[@]}"
  fi
  say "Saved to build/packages:"
  (cd "$folder" && du -h -- *) >&2
  [[ $check == yes ]] || return 0
  [[ ${#suites[@]} -gt 0 ]] || suites=(bookworm trixie)
  check_packages "$folder" "${suites[@]}"
  [[ $source == yes ]] || return 0
  [[ " ${suites[*]} " != *" $(debian_release) "* ]] || do_clone-check
  do_fetch-check
}

# package_preset <preset> <directory> [format...]
package_preset() {
  configure "$1" ${LOCKSTEP_REPOSITORY:+"LOCKSTEP_REPOSITORY=$LOCKSTEP_REPOSITORY"}
  compile "$1" lockstep
  "$root/tools/packaging/make.sh" "$root/build/$1" "${@:2}"
}

# check_packages <directory> <suite...>: tests this machine's architecture in clean roots of these
# Debian releases, which needs root and a network. Another release needs its own Debian packages.
check_packages() {
  local folder=$1 tests=$root/tests/packages machine tarball image suite other
  shift
  machine=$(uname -m)
  tarball=$(find "$folder" -name "lockstep-*-linux-$machine.tar.gz")
  image=$(find "$folder" -name "lockstep-*-image-$machine.tar.zst")
  for suite in "$@"; do
    other=
    [[ $suite == "$(debian_release)" ]] || other=$folder/$suite
    if [[ -n $tarball ]]; then
      "$tests/tarball.sh" "$tarball" "$suite"
      "$tests/wheel.sh" "$folder"/lockstep-*_"$machine".whl "$tarball" "$suite"
      "$tests/npm.sh" "$folder"/lockstep-*-npm-"$machine".tgz "$tarball" "$suite"
    fi
    [[ -z $other ]] || "$tests/git_clone.sh" "$suite" "$other"
    "$tests/deb.sh" "${other:-$folder}" "$suite"
  done
  if [[ -n $image ]]; then
    need podman
    "$tests/image.sh" "$image" "$tarball"
  fi
}

# Builds and installs a clone in a clean chroot, as the README describes.
do_clone-check() {
  need deb
  "$root/tests/packages/git_clone.sh"
}

# Builds a project that gets Lockstep with CMake's FetchContent, in a clean chroot.
do_fetch-check() {
  need deb
  program release
  "$root/tests/packages/git_fetch.sh"
}

# Tests only the Debian packages, in a clean chroot of this machine's Debian release.
do_deb-check() {
  need program deb
  program release
  exec "$root/tests/packages/deb.sh" "$root/build/release"
}
