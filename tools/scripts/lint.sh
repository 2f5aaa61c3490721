# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# The layout of the sources and the static checks. Sourced by ./dev.

# The sources that are ours, NUL-separated.
sources() {
  git -C "$root" ls-files -z --cached --others --exclude-standard -- '*.cpp' '*.hpp'
}

do_format() {
  need format
  local how=(-i)
  [[ ${1:-} != --check ]] || how=(--dry-run --Werror)
  cd "$root" || exit
  sources | xargs -0 -r -P "$jobs" -n 20 clang-format-19 "${how[@]}"
}

# clang-tidy sees what clang compiles, so generated headers are built first.
do_lint() {
  if [[ ${1:-} == --new ]]; then
    lint_new
    return
  fi
  need program tests clang lint
  configure clang LOCKSTEP_TESTS=ON
  compile clang
  "$root/build/clang/house_tests" --gtest_brief=1 >&2
  cd "$root" || exit
  if [[ $# == 0 ]]; then
    sources | grep -z '\.cpp$' | grep -zv '^tests/' | tidy
  else
    printf '%s\0' "$@" | tidy
  fi
}

# clang-tidy over the files named on stdin, without its count of what it did not say.
tidy() {
  xargs -0 -r -P "$jobs" -n 1 clang-tidy-19 --quiet -p build/clang \
    2> >(grep -v 'warnings\? generated' >&2)
}
