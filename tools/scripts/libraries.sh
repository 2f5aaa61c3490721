# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev libraries`: installs the lock libraries that `lockstep libraries` tests. Sourced by ./dev.

# Does the same as `lockstep libraries --install` without a build, and updates npm's lock file.
do_libraries() {
  [[ $# == 0 || $* == --table ]] || die "unknown option \"$1\". The only one is --table" 64
  need library
  "$root/data/libraries/install.sh" "$root/build/libraries" "$root"/data/libraries/*.* >&2
  cp "$root"/build/libraries/package{,-lock}.json "$root/data/libraries/"
  if [[ $# == 0 ]]; then
    say "To test the libraries, run: ./dev run libraries"
  else
    write_library_table
  fi
}

# It takes hours, and continues after an interruption.
write_library_table() {
  local results=build/library-table page=docs/libraries.md status=0
  program release
  cd "$root" || exit
  build/release/lockstep libraries --resume -o $results || status=$?
  [[ $status -le 1 ]] || die "the table is not complete. Run the command again to continue" "$status"
  {
    sed '/^<!-- table -->$/q' $page
    # shellcheck disable=SC2016  # The backticks are Markdown's.
    sed 's|BUG, see `docs/\([^`]*\)`|[BUG](\1)|' $results/libraries.md
    sed -n '/^<!-- \/table -->$/,$p' $page
  } >$results.md
  cp $results.md $page
}
