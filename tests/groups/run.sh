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

# entry NAME VALUE: as a lock's file, which names its own and a header's from the outer namespace.
entry() {
  part "$1" "$2" "}  // namespace lockstep::inner

namespace lockstep {

int $1() {
  return inner::own() + inner::common;
}"
  sed -i '3s/lockstep/lockstep::inner/' "parts/$1.cpp"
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
int g();
int e();
int f();
namespace inner { constexpr int common = 10; }
}
END
cat >main.cpp <<'END'
#include "parts/parts.hpp"
extern "C" int printf(const char*, ...);
using namespace lockstep;
int main() { printf("%d %d %d %d %d %d %d", a(), b(), c, d, e(), f(), g()); }
END
entry e 6
entry f 7
part a 1 $'int a() {\n  return own();\n}'
part b 2 $'int b() {\n  return own() * 100 + __LINE__;\n}'
part c 3 'const int c = own();'
part d 4 'const int d = own();'
# Its `own` stands in its second unnamed namespace.
part g 9 $'int g() {\n  return own();\n}'
sed -i '4s/.*/namespace {\n\nstruct First {};\n\n}  \/\/ namespace\n\n&/' parts/g.cpp
cmake -S . -B build -G Ninja -DCMAKE_CXX_COMPILER="$compiler" >/dev/null

claim "Each has its own, and its lines" "$(built_and_run)" "1 213 3 4 16 17 9"
claim "Who needs a name outside of functions is kept from all who mention it" "$(members)" "a b e f"

# edit NAME VALUE UNTOUCHED...: the others are later than the groups, by any clock of a file system.
edit() {
  part "$1" "$2" "int $1() {"$'\n  return own();\n}'
  touch -d "@$(($(stat -c %Y build/build.ninja) - 2))" build/build.ninja build/groups/parts/*.drawn
  [[ $# == 2 ]] || touch -d '1 hour ago' "${@:3}"
}

edit a 5
claim "An edit is not hidden by a copy" "$(built_and_run)" "5 213 3 4 16 17 9"
claim "Where all is new, as after a checkout, the group stays" "$(members)" "a b e f"

edit a 8 parts/[b-g].cpp
claim "An edit is compiled" "$(built_and_run)" "8 213 3 4 16 17 9"
claim "Who was edited is compiled alone" "$(members)" "b e f"
