# The checks that are too slow for every change. A release runs them too.
name: nightly
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        run: |
          jobs=$(tools/scripts/release_check.py release-check --nightly)
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"
  check:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.jobs) }}
    uses: ./.github/workflows/dev.yml
    with:
      name: ${{ matrix.name }}
      command: ${{ matrix.command }}
