#!/bin/sh
# build.sh NAME: compiles NAME.cpp into NAME.so, for the installed Lockstep that $LOCKSTEP names.
# Each case builds its own copy, so this avoids CMake's start, and uses ccache if it is there.
set -eu
headers=$(dirname "$LOCKSTEP")/../include
$(command -v ccache || true) g++ -std=c++20 -O1 -foptimize-sibling-calls -fPIC \
  -I"$headers" -I"$headers/lockstep" -c "$1.cpp"
g++ -shared "$1.o" -o "$1.so"
