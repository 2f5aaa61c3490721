# shellcheck shell=bash disable=SC2034  # the sourcing scripts use the variables
# Shared by the scripts that repackage the tarball. Each takes the arguments TARBALL DIRECTORY.
set -euo pipefail
shopt -s inherit_errexit
umask 022
tarball=$(realpath "$1")
directory=$(realpath "$2")
[[ ${tarball##*/} =~ ^lockstep-(.+)-linux-(.+)\.tar\.gz$ ]] ||
  { echo "error: $1 is not named lockstep-VERSION-linux-MACHINE.tar.gz" >&2 && exit 64; }
version=${BASH_REMATCH[1]} machine=${BASH_REMATCH[2]}
summary="Test distributed locks with deterministic simulation"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# unpack_into DIRECTORY: afterwards, the command is DIRECTORY/bin/lockstep.
unpack_into() {
  mkdir -p "$1"
  tar -xzf "$tarball" -C "$1" --strip-components=1 --no-same-owner
  if find "$1" -type l | grep . >&2; then
    echo "error: the files above are symbolic links, which pip and npm do not install" >&2
    exit 1
  fi
  SOURCE_DATE_EPOCH=$(stat -c %Y "$1/bin/lockstep")
  export SOURCE_DATE_EPOCH
}
