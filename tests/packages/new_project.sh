#!/bin/sh
# Follows the guide: creates, builds and tests a new lock project in a temporary directory. If FETCH
# is set, the project fetches Lockstep from that git URL.
set -eux
cd "$(mktemp -d)"
lockstep=lockstep
if [ -n "${FETCH:-}" ]; then
  # Lockstep is not installed, so use the command that the project's own build produces.
  cp -r /new_project mine
  cd mine
  sed "s|https://github.com/OWNER/lockstep|$FETCH|; s/v0.1.0/HEAD/" /fetch.cmake >fetch.cmake
  sed -i '/^find_package(lockstep/i include(fetch.cmake)' CMakeLists.txt
  lockstep=build/_deps/lockstep-build/lockstep
else
  lockstep new lock mine --on redis
  cd mine
fi
cmake -B build
cmake --build build --parallel "$(nproc)"
ctest --test-dir build --output-on-failure
code=0
$lockstep test --plugin build/libmine.so mine --quick --accept risks || code=$?
test $code = 1 # the template has a deliberate bug
