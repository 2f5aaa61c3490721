#!/usr/bin/env bash
# run.sh SOURCES WORK COMPILER: in a group each source means what it means alone, also after an edit.
set -euo pipefail
sources=$1 work=$2 compiler=$3
rm -rf "$work"
mkdir -p "$work/parts"
cd "$work"

claim() {
  [[ $2 == "$3" ]] || {
    printf '%s\nexpected: %s\nfound:    %s\n' "$1" "$3" "$2"
    exit 1
  }
}

# part NAME VALUE REST: a source with a file-local `own` of that value.
part() {
  cat >"parts/$1.cpp" <<END
#include "parts/parts.hpp"

namespace lockstep {
namespace {

int own() {
  return $2;
}

}  // namespace

$3

}  // namespace lockstep
END
}

built_and_run() {
  cmake --build build >build.log 2>&1 || cat build.log
  build/parts
}

members() {
  sed -n 's/^#include ".*parts\/\(.*\)\.cpp"$/\1/p' build/groups/parts/*.cpp | xargs
}

cat >CMakeLists.txt <<END
cmake_minimum_required(VERSION 3.25)
project(parts CXX)
list(APPEND CMAKE_MODULE_PATH "$sources/cmake")
include(LockstepGroups)
file(GLOB sources parts/*.cpp)
lockstep_grouped(sources parts)
add_executable(parts main.cpp \${sources})
target_include_directories(parts PRIVATE .)
END
cat >parts/parts.hpp <<'END'
#pragma once
namespace lockstep {
int a();
int b();
extern const int c;
extern const int d;
}
END
cat >main.cpp <<'END'
#include "parts/parts.hpp"
extern "C" int printf(const char*, ...);
using namespace lockstep;
int main() { printf("%d %d %d %d", a(), b(), c, d); }
END
part a 1 $'int a() {\n  return own();\n}'
part b 2 $'int b() {\n  return own() * 100 + __LINE__;\n}'
part c 3 'const int c = own();'
part d 4 'const int d = own();'
cmake -S . -B build -G Ninja -DCMAKE_CXX_COMPILER="$compiler" >/dev/null

claim "Each has its own, and its lines" "$(built_and_run)" "1 213 3 4"
claim "Who needs a name outside of functions is kept from all who mention it" "$(members)" "a b"

part a 5 $'int a() {\n  return own();\n}'
# Later than the groups by any clock of a file system.
touch -d "@$(($(stat -c %Y build/build.ninja) - 2))" build/build.ninja build/groups/parts/*.drawn
claim "An edit is not hidden by a copy" "$(built_and_run)" "5 213 3 4"
