#!/usr/bin/env bash
# make.sh BUILD DIRECTORY [FORMAT...]: writes the Debian packages of a native or cross build tree,
# and these formats: tarball, wheel, npm and image. The last three are made from the tarball.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=$(realpath "$1")
mkdir -p "$2"
cd "$2"
umask 022

# The packages are reproducible: they do not depend on the time or the user. Sources without
# history, as in a container build, use the time of a file.
: "${SOURCE_DATE_EPOCH:=$(git -C "$here" log -1 --format=%ct 2>/dev/null || stat -c %Y "$here/make.sh")}"
export SOURCE_DATE_EPOCH

cpack -G DEB --config "$build/CPackConfig.cmake" >"$build/packages.log" 2>&1 ||
  { cat "$build/packages.log" >&2 && exit 1; }
rm -rf _CPack_Packages
for format in "${@:3}"; do
  case $format in
    tarball) tarball=$("$here/tarball/make.sh" "$build" .) ;;
    *) "$here/$format.sh" "$tarball" . ;;
  esac
done
