#!/usr/bin/env bash
# run.sh SOURCE FOLDER: tests that `./dev lint` finds a planted defect in each new file, and ignores
# the same defect in an exempt file. If a linter is missing, it exits with 77, which CTest counts as
# a skip.
set -euo pipefail
source=$1 folder=$2
absent=() failed=no

git -C "$source" rev-parse HEAD >/dev/null 2>&1 || { echo "skipped: the sources are not a git clone"; exit 77; }
# ./dev would install it, but a test must not install packages.
command -v shellcheck >/dev/null || { echo "skipped: ./dev lint installs the linters"; exit 77; }
rm -rf "$folder" && mkdir -p "$folder"
(cd "$source" && git ls-files -z --cached --others --exclude-standard |
  xargs -0 sh -c 'ls -d "$@" 2>/dev/null || true' sh | tar -cf - -T -) | tar -xf - -C "$folder"
cd "$folder"
mkdir -p tests/faults build
export XDG_CACHE_HOME=$PWD/build/cache

# fault <linter> <file> <expected finding>: writes stdin to the file and to an exempt copy.
faults=()
fault() {
  mkdir -p "$(dirname "$2")"
  cat >"$2"
  cp "$2" "$(dirname "$2")/older_$(basename "$2")"
  faults+=("$1|$2|$3")
}
# have <command> <linter>
have() {
  [[ -n $(command -v "$1") ]] || { absent+=("$2"); return 1; }
}

fault shellcheck tests/faults/words.sh 'SC2086' <<'END'
#!/bin/sh
rm -r $1
END
! have flake8 flake8 || fault flake8 tests/faults/unused.py "F401 'os' imported but unused" <<'END'
import os
END
! have mypy mypy || fault mypy tools/scripts/faults/typed 'Incompatible return value type' <<'END'
#!/usr/bin/env python3
def count() -> int:
    return "one"
END
if have clang-tidy-22 clang-tidy && have clang-format-19 clang-format; then
  fault clang-tidy tests/faults/moved.cpp 'bugprone-use-after-move' <<'END'
#include "tests/faults/slow.hpp"

#include <string>
#include <utility>

std::size_t twice(std::string text) {
  const std::string taken = std::move(text);
  return taken.size() + text.size();
}
END
  fault clang-tidy tests/faults/slow.hpp 'performance-unnecessary-value-param' <<'END'
#pragma once
#include <string>

inline std::size_t length(std::string text) { return text.size(); }
END
  fault clang-format tests/faults/wide.hpp 'clang-format-violations' <<'END'
#pragma once
int   wide ();
END
fi
if [[ -d $source/build/lint/javascript/node_modules ]]; then
  mkdir -p build/lint
  cp -al "$source/build/lint/javascript" build/lint/
  fault ESLint tests/faults/equal.js 'eqeqeq' <<'END'
export const same = (/** @type {number} */ a, /** @type {number} */ b) => a == b;
END
  fault checkJs reports/faults/page.js "Cannot find name 'process'" <<'END'
document.title = process.argv[0];
END
  fault checkJs tests/faults/node.js "Property 'nope' does not exist" <<'END'
import { readFileSync } from "node:fs";
readFileSync(process.argv[2], "utf8").nope();
END
else
  absent+=(ESLint checkJs)
fi

git init -q .
git add .
for one in "${faults[@]}"; do
  IFS='|' read -r _ file _ <<<"$one"
  git rm -q --cached "$file"
done
git config user.name tests && git config user.email tests@localhost
git commit -qm 'a release'
git rev-parse HEAD | tee .ci/last-release >.ci/release

if ./dev lint >lint.log 2>&1; then
  echo "the linters passed files with defects"
  failed=yes
fi
for one in "${faults[@]}"; do
  IFS='|' read -r linter file words <<<"$one"
  grep -qF "$words" lint.log ||
    { echo "$linter did not report $file: $words" && failed=yes; }
done
! grep older_ lint.log || { echo "an exempt file was checked" && failed=yes; }
[[ $failed == no ]] || { cat lint.log && exit 1; }

# A source that has passed is checked again when a header that it includes changes.
if [[ -f tests/faults/slow.hpp ]]; then
  printf '#include "tests/faults/later.hpp"\n' >tests/faults/user.cpp
  printf '#pragma once\n' >tests/faults/later.hpp
  ./dev lint tests/faults/{user.cpp,later.hpp} >lint.log 2>&1 || { cat lint.log && exit 1; }
  printf 'inline int BadName = 0;\n' >>tests/faults/later.hpp
  # This run ignores the header's findings, so its cached pass must not count for the next one.
  tools/scripts/tidy.py build/lint/tree "$XDG_CACHE_HOME/lockstep-lint" tests/faults/user.cpp
  ! ./dev lint tests/faults/{user.cpp,later.hpp} >lint.log 2>&1 || { echo "a changed header passed" && exit 1; }
  grep -qF readability-identifier-naming lint.log
fi

# Three units with the same flags share a precompiled header, which must hide no finding. The last
# one also lacks an include.
if [[ -f tests/faults/slow.hpp ]]; then
  mkdir build/small
  printf '#include <string>\nint BadName = 0;\n' >tests/faults/second.cpp
  printf 'std::string third();\n' >tests/faults/third.cpp
  for file in "$PWD"/tests/faults/{moved,second,third}.cpp; do
    printf '{"file": "%s", "command": "clang++-19 -std=c++20 -I%s -o x"}\n' "$file" "$PWD"
  done | paste -sd, | sed 's/.*/[&]/' >build/small/compile_commands.json
  tools/scripts/tidy.py build/small build/cache tests/faults/{{moved,second,third}.cpp,slow.hpp} >lint.log || true
  tools/scripts/missing_includes.py build/small build/cache >>lint.log || true
  for words in use-after-move unnecessary-value-param identifier-naming '2 of 3 files'; do
    grep -qF "$words" lint.log || { cat lint.log && echo "not reported: $words" && exit 1; }
  done
fi

echo "found: ${#faults[@]} faults of ${#faults[@]}"
[[ ${#absent[@]} == 0 ]] || { echo "skipped: no ${absent[*]} here" && exit 77; }
