# The whole of CI is .ci/run; this only gives it a fresh Debian, and keeps what was compiled.
name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  run:
    runs-on: ubuntu-24.04
    container:
      image: debian:bookworm
      # Real programs need namespaces, mounts and pidfd_getfd, which Docker's defaults refuse.
      options: --privileged
    env:
      LOCKSTEP_REQUIRE_PROGRAMS: 1  # fail their tests instead of skipping them
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates ccache git
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # what a change adds is told from the history
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/ccache
            build/lint/clean
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - run: .ci/run
