#!/usr/bin/env bash
# make.sh BUILD FOLDER: makes a relocatable tarball for Linux with glibc 2.34 or newer, and prints
# its path. It contains the installed files, and their shared libraries in lib/lockstep/.
set -euo pipefail
shopt -s inherit_errexit
build=$1
folder=$2
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")

# detected NAME: prints what CMake detected. A toolchain file's settings are not in the cache.
detected() { sed -n "s/^set($1 \"\(.*\)\")$/\1/p" "$build"/CMakeFiles/*/CMake{System,CXXCompiler}.cmake | tail -n 1; }

compiler=$(detected CMAKE_CXX_COMPILER)
machine=$(detected CMAKE_SYSTEM_PROCESSOR)
sysroot=
[[ $(detected CMAKE_CROSSCOMPILING) != TRUE ]] || sysroot=$build/sysroot
name=lockstep-$version-linux-$machine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/$name
own=$tree/lib/lockstep

# Prints the path of a library for the target machine.
find_library() {
  local file
  for file in "$sysroot"{/usr,}/lib/"$machine-linux-gnu/$1"; do
    [[ ! -f $file ]] || { echo "$file" && return; }
  done
  echo "error: $1 is not in $sysroot/usr/lib/$machine-linux-gnu" >&2
  return 1
}

# Copies a program's shared libraries and theirs, except for glibc and gcc's runtime, which the
# system must provide. ldd cannot list them for another architecture.
bundle_libraries_of() {
  local needed library copy
  needed=$(patchelf --print-needed "$1")
  for library in $needed; do
    case ${library%%.so*} in
      libc | libm | libdl | libpthread | librt | ld-linux* | libstdc++ | libgcc_s) continue ;;
    esac
    copy=$own/$library
    [[ ! -f $copy ]] || continue
    install -m 644 "$(find_library "$library")" "$copy"
    bundle_libraries_of "$copy"
  done
}

# headers_of <package> <folder>: copies the headers of a Debian package, for users' projects.
headers_of() {
  local file
  mkdir -p "$2"
  dpkg -L "$1" | sed -n 's/^\/usr\/include\///p' | while IFS= read -r file; do
    [[ ! -f /usr/include/$file ]] || install -D -m 644 "/usr/include/$file" "$2/$file"
  done
}

cmake --install "$build" --prefix "$tree" --strip >"$build/tarball.log"
mkdir -p "$own/gtest/lib"
bundle_libraries_of "$tree/bin/lockstep"
patchelf --set-rpath "\$ORIGIN/../lib/lockstep" "$tree/bin/lockstep"
"$here/symbol_versions.sh" "$tree/bin/lockstep" "$own"/*.so*

for package in libfmt-dev libexpected-dev libcereal-dev; do headers_of "$package" "$own/include"; done
headers_of libgtest-dev "$own/gtest/include"
for library in gtest gtest_main; do
  install -m 644 "$(find_library "lib$library.a")" "$own/gtest/lib/"
done

# The exported CMake files name this machine's libraries. In the tarball, two targets from
# dependencies.cmake replace those names.
package=$(dirname "$(find "$tree/lib" -name lockstep-config.cmake)")
install -m 644 "$here/dependencies.cmake" "$package/lockstep-dependencies.cmake"
made_by=$("$compiler" --version | grep -qi clang && echo Clang || echo GNU)
printf 'set(lockstep_made_by "%s %s")\n' "$made_by" "$("$compiler" -dumpversion | cut -d. -f1)" \
  >"$package/lockstep-made-by.cmake"
sed -i -E 's/(tl::expected|fmt::fmt|cereal::cereal)/lockstep::dependencies/g
  s/(protobuf::libprotobuf-lite|ZLIB::ZLIB|pugixml::pugixml|simdjson::simdjson)/lockstep::libraries/g
  s/\/usr\/lib\/[^;"<>]*\/lib(boost_iostreams|bson-1\.0|cctz|lua[^;"<>]*|m|nghttp2|pg_query|uchardet|utf8proc)\.so/lockstep::libraries/g' \
  "$package"/lockstep-{checker,plugin,testing}.cmake
if grep -nE "/usr/|$build" "$package"/*.cmake >&2; then
  echo "error: the lines above contain paths of the build machine" >&2
  exit 1
fi

# Include the license of each bundled library. This machine's packages have the same licenses.
for file in "$own"/*.so*; do
  dpkg -S "*/$(uname -m)-linux-gnu/$(basename "$file")" 2>/dev/null | sed 's/:.*//' || true
done | sort -u | cat - <(printf '%s\n' libfmt-dev libexpected-dev libcereal-dev libgtest-dev) |
  while IFS= read -r package; do
    install -D -m 644 "/usr/share/doc/$package/copyright" "$tree/share/doc/lockstep/licenses/$package"
  done
install -m 644 "$here/../../../LICENSE" "$tree/share/doc/lockstep/LICENSE"
sed "s/@NAME@/$name/g; s/@MACHINE@/$machine/" "$here/README" >"$tree/share/doc/lockstep/README"

mkdir -p "$folder"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
  -cf - "$name" | gzip -9n >"$folder/$name.tar.gz"
echo "$folder/$name.tar.gz"
