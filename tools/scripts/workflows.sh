# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# The files that GitHub Actions reads. Sourced by ./dev.

# Ours, and the one that `lockstep new` writes, against actionlint and the schemas.
do_workflows() {
  local folder=$root/build/workflows
  command -v npm >/dev/null || need npm  # which brings node
  mkdir -p "$folder"
  cp "$root"/tools/packaging/workflows/{package.json,package-lock.json,check.mjs} "$folder/"
  (cd "$folder" && npm ci --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
    die "npm cannot install what tools/packaging/workflows/package-lock.json names: see build/workflows/npm.log"
  cd "$root" || exit
  node "$folder/check.mjs" .github/workflows/*.yml action.yml sdk/templates/ci.yml
}
