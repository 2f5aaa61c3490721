# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Configures and compiles a preset, and runs the program, tests and benchmarks. Sourced by ./dev.

# configure <preset> [name=value...]: does nothing if the tree already has all of these options.
configure() {
  local tree=$root/build/$1 option current=no
  if [[ -f $tree/build.ninja ]]; then
    current=yes
    for option in "${@:2}"; do
      grep -qx "${option%%=*}:[A-Z]*=${option#*=}" "$tree/CMakeCache.txt" || current=no
    done
  fi
  if [[ $current == no ]]; then
    local options=("${@:2}")
    (cd "$root" && cmake --preset "$1" --log-level=NOTICE "${options[@]/#/-D}") >&2
  fi
}

# Reads ninja's output. Its status lines become one line of progress, and all other lines pass through.
show_progress() {
  local line compiled=0 percent shown=-1
  while IFS= read -r line; do
    if [[ $line =~ ^@([0-9]+)/([0-9]+)\ (Building)? ]]; then
      # Only compiling takes time, so the other steps that have finished do not count.
      [[ -n ${BASH_REMATCH[3]} ]] || continue
      compiled=$((compiled + 1))
      percent=$((100 * compiled / (compiled + BASH_REMATCH[2] - BASH_REMATCH[1])))
      if [[ -t 2 ]]; then
        printf '\rCompiling: %d%%' "$percent"
      elif ((shown < 0)); then
        printf 'Compiling:'
      elif ((percent / 10 > shown / 10)); then
        printf ' %d%%' $((percent / 10 * 10))
      fi
      shown=$((percent > shown ? percent : shown))
    elif [[ $line != 'ninja: no work to do.' ]]; then
      ((shown < 0)) || echo
      shown=-1
      printf '%s\n' "$line"
    fi
  done
  ((shown < 0)) || echo
}

# compile <preset> [target...]: builds everything if no target is named. Progress goes to stderr.
compile() {
  local targets=()
  [[ $# == 1 ]] || targets=(--target "${@:2}")
  # Without these settings, ccache does not cache files that use a precompiled header.
  CCACHE_SLOPPINESS=${CCACHE_SLOPPINESS:-pch_defines,time_macros} NINJA_STATUS='@%f/%t ' \
    cmake --build "$root/build/$1" --parallel "$jobs" "${targets[@]}" | show_progress >&2
}

# The package sets that a preset's compiler needs.
compiler_of() {
  case $1 in
    clang) echo clang ;;
    fuzz* | clang-?san) echo clang fuzz ;;
  esac
}

known_preset() {
  grep -q "\"name\": \"${1:-none}\"" "$root/CMakePresets.json" ||
    die "unknown preset \"$1\". Choose from: quick release debug asan tsan clang clang-asan clang-tsan fuzz" 64
}

# The CPU minutes are those of the two machines in bench/README.md. The longest unit takes about a
# minute on the faster one.
announce_first_build() {
  local fast=17 slow=35
  [[ $1 != quick ]] || fast=9 slow=18
  say "Building Lockstep. The first build takes $((fast / jobs + 1)) to $((slow / jobs + 2)) min on $jobs cores."
}

# Builds only the program. A tree that was configured with tests keeps that setting.
program() {
  local preset=$1
  known_preset "$preset"
  # shellcheck disable=SC2046  # The sets are separate arguments.
  need program $(compiler_of "$preset")
  [[ -f $root/build/$preset/build.ninja ]] || configure "$preset" LOCKSTEP_TESTS=OFF
  [[ -x $root/build/$preset/lockstep ]] || announce_first_build "$preset"
  compile "$preset" lockstep
}

do_build() {
  program "${1:-release}"
}

do_run() {
  program quick
  [[ $# -gt 0 ]] || set -- demo
  exec "$root/build/quick/lockstep" "$@"
}

# run_tests <tree> <ctest argument...>: an unexpected skip fails in CI, and is only listed elsewhere.
run_tests() {
  local tree=$1 results=$1/test-results status=0
  # Each tree has its own scratch directory, so that two checkouts can be tested at once.
  export TEST_TMPDIR="$tree/scratch"
  rm -rf "$results"
  mkdir -p "$TEST_TMPDIR" "$results"
  ctest --test-dir "$tree" --output-on-failure --parallel "$jobs" --timeout 1200 --no-label-summary \
    --output-junit "$results/ctest.junit" --test-output-size-passed 8192 "${@:2}" || status=$?
  if [[ -f $results/ctest.junit ]]; then
    "$root/tools/scripts/test_summary.py" "$results" "$root/tests/expected_skips.txt" ||
      [[ ${CI:-} != true ]] || status=1
  fi
  return "$status"
}

# Debian has no package of py-spy, which finds the source lines of Python programs.
need_py_spy() {
  local target=$root/build/py-spy
  command -v py-spy >/dev/null && return
  export PATH=$PATH:$target/bin
  [[ ! -x $target/bin/py-spy ]] || return 0
  say "Installing py-spy with pip (log: build/py-spy.log)"
  mkdir -p "$root/build"
  /usr/bin/python3 -m pip install --target "$target" py-spy==0.4.1 >"$root/build/py-spy.log" 2>&1 ||
    say "dev: py-spy cannot be installed, so reports show no source lines of Python"
}

test_labels() {
  sed -n 's/^build for_\([a-z_]*\):.*/\1/p' "$root/build/$1/build.ninja" | sort | xargs
}

# A regular expression that matches exactly these words.
any_of() {
  local IFS='|'
  printf '^(%s)$' "$*"
}

do_test() {
  local preset=quick sets=(program tests) left_out=() choice=() only=() label
  while [[ $# -gt 0 ]]; do
    case $1 in
      --real)
        sets+=(real)
        export LOCKSTEP_REAL_TESTS=1 LOCKSTEP_STACKS=${LOCKSTEP_STACKS:-$root/build/stacks}
        ;;
      --browser) sets+=(browser) ;;
      --long) export LOCKSTEP_LONG_TESTS=1 ;;
      --only) IFS=, read -ra only <<<"${2:-}" && shift ;;
      --update-golden) export LOCKSTEP_UPDATE=1 ;;
      --preset) preset=${2:-} && shift ;;
      --) shift && break ;;
      *) die "unknown option \"$1\". Run \`./dev help\`, or put options for ctest after --" 64 ;;
    esac
    [[ $# == 0 ]] || shift
  done
  known_preset "$preset"
  # shellcheck disable=SC2046  # The sets are separate arguments.
  need "${sets[@]}" $(compiler_of "$preset")
  # Some builds of Node.js include npm.
  [[ ! " ${sets[*]} " =~ \ (browser|real)\  ]] || command -v npm >/dev/null || need npm
  need_py_spy
  configure "$preset" LOCKSTEP_TESTS=ON
  for label in "${only[@]}"; do
    grep -q "^build for_$label:" "$root/build/$preset/build.ninja" ||
      die "unknown label \"$label\". Choose from: $(test_labels "$preset")" 64
  done
  compile "$preset" "${only[@]/#/for_}"
  [[ ${#only[@]} == 0 ]] || choice=(-L "$(any_of "${only[@]}")")
  [[ -n ${LOCKSTEP_LONG_TESTS:-}${LOCKSTEP_UPDATE:-} ]] || left_out+=(slow)
  for label in real browser; do
    [[ " ${sets[*]} " == *" $label "* ]] || left_out+=("$label")
  done
  if [[ ${#left_out[@]} -gt 0 ]]; then
    choice+=(-LE "$(any_of "${left_out[@]}")")
    left_out=("${left_out[@]/slow/long}")
    say "Some tests are excluded. To run them, add: ${left_out[*]/#/--}"
  fi
  run_tests "$root/build/$preset" "${choice[@]}" "$@"
}

# prepare_script <package set> <argument...>: a script's help needs neither packages nor a build.
prepare_script() {
  [[ ! -x /usr/bin/python3 || ! " ${*:2} " =~ \ (-h|--help)\  ]] || return 0
  need program "$1"
  program quick
}

do_accuracy() {
  prepare_script accuracy "$@"
  if [[ ! " $* " =~ \ (-h|--help)\  ]]; then
    need_py_spy
    # Debian lacks these servers. Their clients name them in `Service:` comments.
    local servers=$root/build/libraries/conda/bin
    [[ -x $servers/moto_server && -x $servers/consul && -x $servers/kube-apiserver ]] ||
      "$root/data/libraries/install.sh" "$root/build/libraries" "$root"/tests/accuracy/generated/stores/*.py >&2
    PATH=$servers:$PATH
    # The cases that are plugins need the installed headers.
    cmake --install "$root/build/quick" --prefix "$root/build/installed" >"$root/build/install.log"
  fi
  exec /usr/bin/python3 "$root/bench/accuracy.py" "$root/build/installed/bin/lockstep" \
    --save "$root/build/accuracy" "$@"
}

do_stacks() {
  prepare_script stacks "$@"
  exec "$root/tools/scripts/stacks.py" "$root/build/quick/lockstep" "$@"
}

do_bench() {
  need program bench
  if [[ ${1:-} == --page ]]; then
    need tests
    configure release LOCKSTEP_BENCH=ON LOCKSTEP_TESTS=ON
    compile release lockstep lockstep_bench lockstep_checker_bench stateful
    "$root/bench/page.sh" "$root/build/release" >"$root/build/results.md"
    mv "$root/build/results.md" "$root/bench/results.md"
    say "Wrote bench/results.md"
    return
  fi
  run_benchmark lockstep_bench "$@"
}

do_scoreboard() {
  need program bench
  run_benchmark scoreboard "$@"
}

# run_benchmark TARGET [ARGUMENT...]
run_benchmark() {
  if [[ -f $root/build/release/build.ninja ]]; then
    configure release LOCKSTEP_BENCH=ON
  else
    configure release LOCKSTEP_BENCH=ON LOCKSTEP_TESTS=OFF
  fi
  compile release "$1"
  exec "$root/build/release/$1" "${@:2}"
}
