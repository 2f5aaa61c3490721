# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Checks that are too slow for every test run: digests across compilers, brute force, and fuzzers.
# Sourced by ./dev.

# digests_of <preset> <runs> <workers>: builds and runs the tool, and prints its output file.
digests_of() {
  local file=$root/build/digests-$1-$3.txt
  configure "$1" LOCKSTEP_TESTS=ON
  compile "$1" lockstep_digests
  say "Running $2 scenarios: $1, workers: $3"
  "$root/build/$1/lockstep_digests" "$2" "$3" >"$file"
  printf '%s' "$file"
}

# do_digests [RUNS] [PRESET...]: the same scenarios must give the same digests with every compiler
# and number of workers. The first preset runs them on one worker, and the others on several.
do_digests() {
  local runs=1000 workers=$((jobs > 2 ? jobs : 2)) reference other differs=no preset
  [[ ! ${1:-} =~ ^[0-9]+$ ]] || { runs=$1 && shift; }
  [[ $# -gt 0 ]] || set -- quick release clang-asan
  [[ $# -gt 1 ]] || set -- "$1" "$1"
  for preset in "$@"; do
    known_preset "$preset"
    # shellcheck disable=SC2046  # The sets are separate arguments.
    need program tests $(compiler_of "$preset")
  done
  reference=$(digests_of "$1" "$runs" 1)
  for preset in "${@:2}"; do
    other=$(digests_of "$preset" "$runs" "$workers")
    cmp -s "$reference" "$other" || { differs=yes; diff "$reference" "$other" | head -n 5 || true; }
  done
  [[ $differs == no ]] || die "the digests differ; the first differences are shown above"
  echo "$runs scenarios gave the same digests with 1 worker ($1) and $workers workers (${*:2})"
  tail -n 1 "$reference"
}

# Compares every model with a brute-force search over all orders of small histories.
do_agree() {
  need program tests
  configure release LOCKSTEP_TESTS=ON
  compile release checker_tests
  LOCKSTEP_HISTORIES=${1:-100000} exec "$root/build/release/checker_tests" \
    --gtest_filter='Worlds/*' --gtest_output="xml:$root/build/agree.xml"
}

fuzz_targets() {
  sed -n 's/^  X(\([a-z_]*\)).*/\1/p' "$root/tests/fuzz/targets.hpp"
}

# fuzz_one <preset> <target> <executions> <option...>. New inputs go to corpus/ in the preset's
# tree, and failing inputs to found/.
fuzz_one() {
  local target=$2 tree=$root/build/$1
  mkdir -p "$tree/corpus/$target" "$tree/found"
  say "Fuzzing $target: $3 executions (log: build/$1/$target.log)"
  ASAN_OPTIONS=quarantine_size_mb=16 nice "$tree/lockstep_fuzz_$target" "$tree/corpus/$target" \
    "$root/tests/fuzz/corpus/$target" -runs="$3" -timeout=10 "${@:4}" -rss_limit_mb=1024 \
    -artifact_prefix="$tree/found/$target-" -print_final_stats=1 >"$tree/$target.log" 2>&1 ||
    { tail -n 40 "$tree/$target.log" >&2 && die "the fuzzer failed; the input is saved in build/$1/found"; }
  sed -n "s/^stat::\(number_of_executed_units\|peak_rss_mb\): */$target \1 /p" "$tree/$target.log"
}

do_fuzz() {
  local target targets pid pids=() failed=no preset=fuzz runs=100000 options=(-max_len=4096)
  if [[ ${1:-} == --fast ]]; then
    preset=fuzz-fast runs=10000000 options=(-max_len=200 -entropic=0)
    shift
  fi
  if [[ ${1:-all} != all ]]; then
    fuzz_targets | grep -qx "$1" || die "unknown fuzzer \"$1\". Choose from: $(fuzz_targets | xargs)" 64
  fi
  need program clang fuzz
  configure $preset
  mapfile -t targets < <(fuzz_targets)
  [[ ${1:-all} == all ]] || targets=("$1")
  compile $preset "${targets[@]/#/lockstep_fuzz_}"
  # libFuzzer uses one core, so several targets run at once.
  for target in "${targets[@]}"; do
    ((${#pids[@]} < jobs)) || wait -n || true
    fuzz_one $preset "$target" "${2:-$runs}" "${options[@]}" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || failed=yes; done
  [[ $failed == no ]] || die "a fuzzer failed; its input is in build/$preset/found"
}
