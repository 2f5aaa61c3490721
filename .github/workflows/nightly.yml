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
  check:
    strategy:
      fail-fast: false
      matrix:
        # release.yml builds and tests the packages.
        part: [long, stacks, real, playground, browser, accuracy, clang, asan, tsan, digests,
          arm64, fuzz, docs, workflows]
    uses: ./.github/workflows/dev.yml
    with:
      name: ${{ matrix.part }}
      command: ./dev release-check ${{ matrix.part }}
