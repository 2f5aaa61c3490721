# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev workflows`: checks the files of GitHub Actions. Sourced by ./dev.

# Runs actionlint and the schemas on our workflows and on those that `lockstep` drafts.
do_workflows() {
  local folder=$root/build/workflows
  command -v npm >/dev/null || need npm  # It depends on Node.js.
  mkdir -p "$folder"
  cp "$root"/tools/packaging/workflows/{package.json,package-lock.json,check.mjs} "$folder/"
  (cd "$folder" && npm ci --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
    die "npm cannot install the packages in tools/packaging/workflows: see build/workflows/npm.log"
  cd "$root" || exit
  node "$folder/check.mjs" .github/workflows/*.yml action.yml sdk/templates/{ci,test_on_github}.yml
}
