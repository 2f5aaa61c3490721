#!/usr/bin/env bash
# Makes the pages and drives them in a browser. Exits with 77, which ctest shows as skipped, where
# Chromium, node or the packages are absent.
set -euo pipefail

lockstep=$1 pages=$2 folder=$3
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

for program in chromium node npm; do
  command -v "$program" >/dev/null || { echo "skipped: no $program here"; exit 77; }
done
mkdir -p "$folder/modules"
cp "$here"/*.js "$here"/package*.json "$folder/modules/"
[[ $(node --version) =~ ^v([0-9]+) && ${BASH_REMATCH[1]} -ge 18 ]] ||
  { echo "skipped: node $(node --version) is too old"; exit 77; }
if ! [[ -d $folder/modules/node_modules/playwright-core ]]; then
  (cd "$folder/modules" && npm ci --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
    { echo "skipped: npm cannot install what package-lock.json names"; exit 77; }
fi
for name in write-after-pause deadly-embrace redlock-restart-without-fsync the-deposed-leaders-axe; do
  rm -rf "${folder:?}/$name"
  "$lockstep" run "$name" -q --expect violation -o "$folder/$name" >/dev/null
  cp "$folder/$name/timeline.html" "$folder/$name.html"
done
rm -rf "${folder:?}/fixed"
"$lockstep" run half-is-no-majority-fixed -q -o "$folder/fixed" >/dev/null
"$pages" "$folder"
rm -rf "${folder:?}/lesson"
"$lockstep" lesson the-pause-and-the-late-write -o "$folder/lesson" >/dev/null
rm -rf "${folder:?}/tested"
"$lockstep" test redis-setpx-del --quick -q -o "$folder/tested" >/dev/null || [[ $? == 1 ]]
rm -rf "${folder:?}/campaign"
"$lockstep" sweep redis-setpx --faults pause --runs 100 -q --expect violation \
  -o "$folder/campaign" >/dev/null
"$lockstep" envelope redis-setpx --x pause=0..20s --y lease=1s..30s --columns 4 --runs 2 -q \
  -o "$folder/campaign/envelope" >/dev/null
rm -rf "${folder:?}/matrix"
"$lockstep" matrix --locks redis-setpx,zk-seq,pg-for-update --faults contention,pause,client-crash,fence-all --runs 5 -q \
  -o "$folder/matrix" >/dev/null || [[ $? -lt 64 ]]
# Where ./dev playground was before; its tests are skipped otherwise.
"$lockstep" playground -o "$folder/playground.html" >/dev/null 2>&1 || rm -f "$folder/playground.html"
rm -rf "${folder:?}/site"
site=("$lockstep" "$folder/site")
[[ ! -f $folder/playground.html ]] || site+=(--playground "$folder/playground.html")
"$here/../../tools/site/build.py" "${site[@]}"
export LOCKSTEP_CHALLENGES=$here/../../playground/challenges
cd "$folder/modules"
LOCKSTEP_PAGES=$folder exec node --test --test-concurrency=1 ./*.test.js
