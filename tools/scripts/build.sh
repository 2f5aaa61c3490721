# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Configuring and compiling a preset, running the program, its tests and its benchmarks. Sourced by ./dev.

# configure <preset> [name=value...]: does nothing when the tree already has each of these options.
configure() {
  local tree=$root/build/$1 option fresh=no
  if [[ -f $tree/build.ninja ]]; then
    fresh=yes
    for option in "${@:2}"; do
      grep -qx "${option%%=*}:[A-Z]*=${option#*=}" "$tree/CMakeCache.txt" || fresh=no
    done
  fi
  if [[ $fresh == no ]]; then
    local options=("${@:2}")
    (cd "$root" && cmake --preset "$1" --log-level=NOTICE "${options[@]/#/-D}") >&2
  fi
}

# compile <preset> [target...]: everything when no target is named. Progress goes to stderr.
compile() {
  local targets=()
  [[ $# == 1 ]] || targets=(--target "${@:2}")
  # ccache leaves alone what goes by precompiled headers, unless told that this is safe: it is.
  CCACHE_SLOPPINESS=${CCACHE_SLOPPINESS:-pch_defines,time_macros} \
    cmake --build "$root/build/$1" --parallel "$jobs" "${targets[@]}" >&2
}

# The sets of packages that a preset's compiler adds.
compiler_of() {
  case $1 in
    clang) echo clang ;;
    fuzz* | clang-?san) echo clang fuzz ;;
  esac
}

known_preset() {
  grep -q "\"name\": \"${1:-none}\"" "$root/CMakePresets.json" ||
    die "no preset \"$1\"; there are: release debug asan tsan clang clang-asan clang-tsan fuzz" 64
}

# Builds the program alone. A tree that was set up for tests keeps them, unbuilt.
program() {
  local preset=$1
  known_preset "$preset"
  # shellcheck disable=SC2046  # no word or one
  need program $(compiler_of "$preset")
  [[ -f $root/build/$preset/build.ninja ]] || configure "$preset" LOCKSTEP_TESTS=OFF
  compile "$preset" lockstep
}

do_build() {
  program "${1:-release}"
}

do_run() {
  program release
  [[ $# -gt 0 ]] || set -- demo
  exec "$root/build/release/lockstep" "$@"
}

do_test() {
  local preset=release sets=(program tests) left_out=() choice=() what
  while [[ $# -gt 0 ]]; do
    case $1 in
      --real) sets+=(real) ;;
      --browser) sets+=(browser) ;;
      --long) export LOCKSTEP_LONG_TESTS=1 ;;
      --update-golden) export LOCKSTEP_UPDATE=1 ;;
      --preset) preset=${2:-} && shift ;;
      --) shift && break ;;
      *) die "test does not take \"$1\": see \`./dev help\` (what follows -- goes to ctest)" 64 ;;
    esac
    [[ $# == 0 ]] || shift
  done
  known_preset "$preset"
  # shellcheck disable=SC2046  # no word or one
  need "${sets[@]}" $(compiler_of "$preset")
  # Some builds of node bring npm with them.
  [[ " ${sets[*]} " != *" browser "* ]] || command -v npm >/dev/null || need npm
  configure "$preset" LOCKSTEP_TESTS=ON
  compile "$preset"
  for what in real browser; do
    [[ " ${sets[*]} " == *" $what "* ]] || left_out+=("$what")
  done
  if [[ ${#left_out[@]} -gt 0 ]]; then
    choice=(-LE "^($(IFS='|' && echo "${left_out[*]}"))\$")
    say "Left out: tests with ${left_out[*]/#/--} (./dev help)."
  fi
  # Two checkouts may be tested at once, each in a folder of its own.
  export TEST_TMPDIR="$root/build/$preset/scratch"
  mkdir -p "$TEST_TMPDIR"
  exec ctest --test-dir "$root/build/$preset" --output-on-failure --parallel "$jobs" \
    --timeout 600 "${choice[@]}" "$@"
}

do_bench() {
  need program bench
  if [[ -f $root/build/release/build.ninja ]]; then
    configure release LOCKSTEP_BENCH=ON
  else
    configure release LOCKSTEP_BENCH=ON LOCKSTEP_TESTS=OFF
  fi
  compile release lockstep_bench
  exec "$root/build/release/lockstep_bench" "$@"
}
