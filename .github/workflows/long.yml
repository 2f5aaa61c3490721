# The tests on more runs than CI has time for.
name: long
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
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
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ./dev test --long
