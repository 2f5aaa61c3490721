# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev release-check`: the checks that are too slow for every change. Sourced by ./dev.

# Each line has a part's name and its command.
release_parts() {
  cat <<'END'
long        ./dev libraries && ./dev test --preset release --long
stacks      ./dev stacks --check
real        ./dev libraries && ./dev test --preset release --real -- -L 'real|docs|workers'
playground  ./dev playground && ./dev test --preset release -- -L playground
browser     ./dev playground && ./dev test --preset release --browser -- -L browser
accuracy    ./dev accuracy
clang       ./dev test --preset clang
asan        ./dev test --preset clang-asan
tsan        ./dev test --preset clang-tsan
digests     ./dev digests
arm64       ./dev arm64
fuzz        ./dev fuzz && ./dev agree
docs        ./dev costs --check && ./dev docs
workflows   ./dev workflows
packages    ./dev package --check
END
}

release_part_names() { release_parts | cut -d' ' -f1; }

# A result counts only for the sources that it was measured on, including uncommitted changes.
digest_of_sources() {
  local scratch
  scratch=$(mktemp -d)
  # A copy of the index leaves the user's staged changes alone.
  cp -p "$(git rev-parse --git-path index)" "$scratch/index"
  GIT_INDEX_FILE=$scratch/index git add --all
  GIT_INDEX_FILE=$scratch/index git write-tree
  rm -r "$scratch"
}

# run_release_part <directory> <name> <command>
run_release_part() {
  local file=$1/$2 start=$SECONDS result=passed sources
  sources=$(digest_of_sources)
  rm -f "$file.result"
  say "Checking $2 (log: $file.log): $3"
  # With these variables, a test that is skipped for an unexpected reason fails its part.
  CI=true LOCKSTEP_REQUIRE_PROGRAMS=1 bash -c "$3" >"$file.log" 2>&1 </dev/null || result=FAILED
  [[ $result == passed ]] || tail -n 100 "$file.log" >&2
  echo "$sources $result $(((SECONDS - start + 59) / 60))" >"$file.result"
}

# print_release_table <directory>
print_release_table() {
  local name command current sources result minutes row='%-11s %-9s %7s  %s\n'
  current=$(digest_of_sources)
  # shellcheck disable=SC2059  # The heading and the rows share one format.
  {
    printf "$row" Part Result Minutes Command
    while read -r name command; do
      sources=$current result='not run' minutes=''
      [[ ! -f $1/$name.result ]] || read -r sources result minutes <"$1/$name.result"
      [[ $sources == "$current" ]] || result=outdated
      printf "$row" "$name" "$result" "$minutes" "$command"
    done < <(release_parts)
  }
}

do_release-check() {
  local results=build/release-check name command status=0
  if [[ " $* " == *" --help "* ]]; then
    printf 'Usage: ./dev release-check [--table | PART...]\n\n%s\n' "$(release_parts)"
    return
  fi
  need new
  cd "$root" || exit
  git rev-parse HEAD >/dev/null 2>&1 || die "release-check needs a git clone"
  if [[ " $* " != *" --table "* ]]; then
    for name in "$@"; do
      grep -qxF -- "$name" <(release_part_names) ||
        die "unknown part \"$name\". Choose from: $(release_part_names | xargs)" 64
    done
    mkdir -p $results
    while read -r name command; do
      [[ $# == 0 || " $* " == *" $name "* ]] || continue
      run_release_part $results "$name" "$command"
      grep -qw passed "$results/$name.result" || status=1
    done < <(release_parts)
  fi
  print_release_table $results
  return "$status"
}
