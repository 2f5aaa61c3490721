# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# `./dev lint --new`: every linter on the files that were added since the last release. Older files
# get no pass for the sake of a check that came after them. Sourced by ./dev.

# The commit of the last release stands in .ci/release, and nowhere else. A shallow clone, as of a
# pull request in CI, may lack it: that one commit is fetched then.
last_release() {
  local release
  release=$(<"$root/.ci/release")
  if ! git -C "$root" cat-file -e "$release^{commit}" 2>/dev/null; then
    say "This clone lacks the last release, $release: fetching that commit"
    git -C "$root" fetch --quiet --no-tags --depth=1 origin "$release" >&2 ||
      die "which files are new can't be told without it: \`git fetch --unshallow\`, then again"
  fi
  printf '%s' "$release"
}

# The files of the work tree that a commit lacks, one a line. What was moved is not new, and neither
# is what releases wrote, which tests/released keeps as it was.
files_since() {
  {
    git -C "$root" -c core.quotePath=false diff --name-only --diff-filter=A --find-renames "$1"
    git -C "$root" -c core.quotePath=false ls-files --others --exclude-standard
  } | grep -v '^tests/released/' || true
}

# What was added, changed or deleted since the commit in .ci/tidied, which has passed CI. Fails
# where the clone lacks that commit.
changed_since_tidied() {
  local tidied
  tidied=$(<.ci/tidied)
  git -c core.quotePath=false diff --name-only --no-renames "$tidied" -- 2>/dev/null &&
    files_since "$tidied"
}

# The linters of JavaScript come by npm, which is 349 packages of Debian. A script's types depend on
# other scripts, so all of them are read again, or none.
scripts_are_as_tidied() {
  local changed
  changed=$(changed_since_tidied) &&
    ! grep -qE '\.([cm]?js|ts)$|(^|/)package(-lock)?\.json$|^tools/scripts/lint_new\.sh$' <<<"$changed"
}

# not_yet_tidied <file...>: clang-tidy takes three seconds a file, so it leaves out those that are as
# they were at that commit. With other checks, it leaves out none.
not_yet_tidied() {
  local changed
  if changed=$(changed_since_tidied) && ! grep -qx '\.clang-tidy' <<<"$changed"; then
    printf '%s\n' "$@" | grep -xF -e "$changed" | grep . || true
  elif [[ $# -gt 0 ]]; then
    printf '%s\n' "$@"
  fi
}

# What a file is written in, by its ending, or by its first line where it has none.
language_of() {
  local first=''
  case ${1##*/} in
    *.cpp | *.hpp | *.c | *.h) echo cpp ;;
    *.sh | *.bash) echo shell ;;
    *.js | *.mjs | *.cjs) echo javascript ;;
    *.py) echo python ;;
    *.*) ;;
    *)
      IFS= read -r first <"$root/$1" 2>/dev/null || true
      case $first in
        '#!'*python*) echo python ;;
        '#!'*node*) echo javascript ;;
        '#!'*sh*) echo shell ;;
      esac
      ;;
  esac
}

# check <linter> <command...> -- <file...>: says how many files it looked at, and keeps the name of a
# linter that found something in found.
check() {
  local linter=$1 command=() start=$SECONDS
  shift
  while [[ $1 != -- ]]; do command+=("$1") && shift; done
  shift
  if [[ $# == 0 ]]; then
    say "  $linter: no new files"
  elif "${command[@]}" "$@" >&2; then
    say "  $linter: $# files, nothing found ($((SECONDS - start)) s)"
  else
    say "  $linter: $# files, see its findings above ($((SECONDS - start)) s)"
    found+=("$linter")
  fi
}

lint_new() {
  local release file all=() cpp=() shell=(dev .ci/run) javascript=() python=() sets=(shell) found=()
  need new
  release=$(last_release)
  cd "$root" || exit
  mkdir -p build/lint
  mapfile -t all < <(files_since "$release")
  for file in "${all[@]}"; do
    [[ -f $file && ! -L $file ]] || continue
    case $(language_of "$file") in
      cpp) cpp+=("$file") ;;
      shell) shell+=("$file") ;;
      javascript) javascript+=("$file") ;;
      python) python+=("$file") ;;
    esac
  done
  local untidied unchanged_scripts=0
  if scripts_are_as_tidied; then unchanged_scripts=${#javascript[@]} javascript=(); fi
  mapfile -t untidied < <(not_yet_tidied "${cpp[@]}")
  # Only what has something to look at is installed.
  [[ ${#cpp[@]} == 0 ]] || sets+=(format)
  [[ ${#untidied[@]} == 0 ]] || sets+=(program tests clang lint)
  [[ ${#javascript[@]} == 0 ]] || sets+=(scripts)
  [[ ${#python[@]} == 0 ]] || sets+=(python)
  need "${sets[@]}"
  say "${#all[@]} files are new since the release ${release:0:7}:"
  check shellcheck shellcheck -- "${shell[@]}"
  check flake8 flake8 --max-line-length=100 -- "${python[@]}"
  local typed=()  # Tests need no type annotations.
  for file in "${python[@]}"; do [[ $file == tests/* ]] || typed+=("$file"); done
  check mypy types_of_python -- "${typed[@]}"
  if [[ $unchanged_scripts -gt 0 ]]; then
    say "  ESLint and checkJs: $unchanged_scripts files are as they passed them at $(cut -c-7 .ci/tidied)"
  else
    [[ ${#javascript[@]} == 0 ]] || javascript_linters
    check ESLint "$root/build/lint/javascript/node_modules/.bin/eslint" --max-warnings=0 \
      -c build/lint/javascript/eslint.config.js -- "${javascript[@]}"
    check "TypeScript's checkJs" node build/lint/javascript/types.js -- "${javascript[@]}"
  fi
  check clang-format clang-format-19 --dry-run --Werror -- "${cpp[@]}"
  [[ ${#untidied[@]} == "${#cpp[@]}" ]] ||
    say "  $((${#cpp[@]} - ${#untidied[@]})) of these are as clang-tidy passed them at $(cut -c-7 .ci/tidied)"
  check clang-tidy tidy_new -- "${untidied[@]}"
  [[ ${#found[@]} == 0 ]] ||
    die "new files have findings of $(printf '%s, ' "${found[@]}" | sed 's/, $//')"
}

# A folder at a time: two modules of one name can't be read together, and scripts without an ending all
# count as __main__. Two runs that share a cache at once may read what the other has half written.
types_of_python() {
  local file together status=0
  local -A lists=()
  for file in "$@"; do
    [[ $file == *.py ]] && together=$(dirname "$file")/ || together=$file
    lists[$together]+=$file$'\n'
  done
  for together in "${!lists[@]}"; do
    printf '%s' "${lists[$together]}" | xargs -d '\n' mypy --strict --ignore-missing-imports \
      --disable-error-code=import --follow-imports=silent --no-error-summary \
      --cache-dir=build/lint/mypy || status=1
  done
  return "$status"
}

# Installed beside the build, so that the sources stay as they are.
javascript_linters() {
  local folder=$root/build/lint/javascript lock=package-lock.json
  command -v npm >/dev/null || need npm
  mkdir -p "$folder"
  if [[ ! -d $folder/node_modules ]] || ! cmp -s "tools/scripts/javascript/$lock" "$folder/$lock"; then
    cp tools/scripts/javascript/package{,-lock}.json "$folder/"
    # Node.js trusts a list of its own unless told to go by the machine's.
    (cd "$folder" && NODE_OPTIONS=--use-openssl-ca npm ci --ignore-scripts --no-audit --no-fund >npm.log 2>&1) || {
      rm -rf "$folder/node_modules"
      die "npm cannot install what tools/scripts/javascript names: see build/lint/javascript/npm.log"
    }
  fi
  cp tools/scripts/javascript/*.js "$folder/"
}

# compile_commands <file...>: what clang-tidy needs, which is a command for each file and the headers
# that are generated. Their own commands are run, for ninja would first build each library that their
# target links.
compile_commands() {
  local tree=build/lint/tree header
  rm -rf "$tree/groups"
  cmake --preset clang -B "$tree" -DLOCKSTEP_TESTS=ON -DLOCKSTEP_GROUPED=ON \
    -DLOCKSTEP_GROUPED_ONLY="$(IFS='|' && echo "$*")" || return
  ninja -C "$tree" -t targets all | sed -n 's/^\(generated\/.*\.h[a-z]*\): CUSTOM_COMMAND$/\1/p' |
    while read -r header; do
      ninja -C "$tree" -t commands -s "$header" | (cd "$tree" && sh -e) || return
    done
}

# Sources that may share a group are judged in one go, which reads their headers once: a half to a
# third of the time, and what was clean is not judged again. Headers are judged where a new source
# includes them, else by themselves; older ones are not.
tidy_new() {
  local file headers=() sources=() groups=()
  for file in "$@"; do
    case $file in *.cpp | *.c) sources+=("$file") ;; *) headers+=("$file") ;; esac
  done
  for file in "${headers[@]}"; do
    [[ ${#sources[@]} -gt 0 ]] && grep -qF "#include \"$file\"" "${sources[@]}" || sources+=("$file")
  done
  compile_commands "${sources[@]}" >build/lint/cmake.log 2>&1 ||
    { cat build/lint/cmake.log && return 1; }
  mapfile -t groups < <(find build/lint/tree/groups -name '*.cpp' 2>/dev/null)
  {
    printf '%s\n' "${groups[@]}"
    printf '%s\n' "${sources[@]}" |
      grep -vxFf <(sed -n 's/^#include "\(.*\.cpp\)"$/\1/p' /dev/null "${groups[@]}")
  } | grep . | xargs -d '\n' -I{} -P "$jobs" tools/scripts/tidy_once.py build/lint/tree build/lint/clean {} \
    --checks=-bugprone-suspicious-include --header-filter="/($(IFS='|' && echo "$*"))\$" \
    2> >(grep -v 'warnings\? generated' >&2) |
    awk '/: (warning|error): / { first = !seen[$0]++ } first'
  [[ ${PIPESTATUS[2]} == 0 ]]
}
