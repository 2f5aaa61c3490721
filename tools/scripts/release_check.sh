# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev release-check` and `./dev long-search`: the checks that are too slow for every change.
# Sourced by ./dev.

run_slow_checks() {
  need new
  cd "$root" || exit
  exec tools/scripts/release_check.py "$@"
}

do_release-check() { run_slow_checks release-check "$@"; }

do_long-search() { run_slow_checks long-search "$@"; }
