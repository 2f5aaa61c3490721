# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# Generates documentation: costs, lessons, screenshots and the site. Sourced by ./dev.

# The costs of locks are simulated, so the generated page is the same on every machine.
do_costs() {
  need program tests
  configure release LOCKSTEP_TESTS=ON
  compile release lockstep_costs
  if [[ ${1:-} == --check ]]; then
    exec "$root/build/release/lockstep_costs" --check "$root/bench/costs.md"
  fi
  "$root/build/release/lockstep_costs" >"$root/bench/costs.md.new"
  mv "$root/bench/costs.md.new" "$root/bench/costs.md"
  say "Wrote bench/costs.md"
}

# Generates docs/lessons from data/lessons/*.toml. The pictures are screenshots of the HTML lessons.
do_lessons() {
  local file name site=$root/build/picture/lessons
  need_pictures
  mkdir -p "$root/docs/lessons"
  "$root/build/release/lockstep" lesson --all -o "$site" >/dev/null
  "$root/build/release/lockstep" lesson --markdown >"$root/docs/lessons/README.md"
  for file in "$root"/data/lessons/*.toml; do
    name=$(basename "$file" .toml)
    "$root/build/release/lockstep" lesson "$name" --markdown >"$root/docs/lessons/$name.md"
    take_picture "$site/$name/broken.html" "$root/docs/lessons/$name.png"
  done
  say "Wrote docs/lessons"
}

# Builds the site in build/site. The API reference is also left in build/reference/html.
do_docs() {
  need docs
  program release
  do_playground
  cmake -DSOURCE="$root" -DOUTPUT="$root/build/reference" -P "$root/docs/reference/reference.cmake"
  rm -rf "$root/build/site"
  "$root/tools/site/build.py" "$root/build/release/lockstep" "$root/build/site" \
    --playground "$root/build/playground/playground.html" --api "$root/build/reference/html"
  say "Wrote build/site. To view it, run: python3 -m http.server -b 127.0.0.1 -d build/site"
}

# The tutorial's picture is a screenshot of the diagram in the example shop's report.
do_picture() {
  local shop=$root/build/picture/shop lockstep=$root/build/release/lockstep
  need tests
  need_py_spy
  need_pictures
  rm -rf "$shop"
  cp -r "$root/examples/ticket_shop" "$shop"
  (cd "$shop" && PATH=/usr/bin:$PATH "$lockstep" test --quick -q -o out >/dev/null) || [[ $? == 1 ]]
  take_picture "$shop/out/index.html" "$root/docs/timeline.png" 'article > .evidence'
  say "Wrote docs/timeline.png"
}

# Builds the program, and installs a browser for screenshots.
need_pictures() {
  local folder=$root/build/picture
  need browser
  command -v npm >/dev/null || need npm
  program release
  mkdir -p "$folder"
  cp "$root"/tests/browser/{package.json,package-lock.json,picture.js} "$folder/"
  (cd "$folder" && npm ci --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
    die "npm cannot install what tests/browser/package-lock.json names: see build/picture/npm.log"
}

# take_picture PAGE.html PICTURE.png [SELECTOR]
take_picture() {
  node "$root/build/picture/picture.js" "$@"
}
