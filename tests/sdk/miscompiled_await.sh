#!/usr/bin/env bash
# miscompiled_await.sh PREFIX COMPILER COMPILER_ID: the project of `lockstep new` does not build a
# co_await that gcc miscompiles, even if a header's macro writes it.
set -euo pipefail
prefix=$1
if [[ $3 != GNU ]]; then
  echo "only gcc needs this check"
  exit 0
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$prefix/bin/lockstep" new lock mine --on redis >/dev/null
cat >mine/helper.hpp <<'END'
#define SLEEP(env, is_long) co_await(env).sleep((is_long) ? 2s : 1s)
inline lockstep::Task<void> nap(lockstep::Env& env) {
  SLEEP(env, true);
}
END
echo '#include "helper.hpp"' >>mine/mine.cpp
cmake -S mine -B build -G Ninja -DCMAKE_PREFIX_PATH="$prefix" -DCMAKE_CXX_COMPILER="$2" >/dev/null
if cmake --build build --target mine >build.log 2>&1; then
  echo "the build passed" >&2
  exit 1
fi
cat build.log
grep -q 'mine/helper.hpp:3: error: gcc 12 miscompiles' build.log
[[ $(grep -c 'error: ' build.log) == 1 ]]
