# For every change: the flags that the packages ship, and clang with ASan and UBSan.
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
  gcc:
    uses: ./.github/workflows/dev.yml
    with:
      name: gcc
      command: .ci/run
  sanitizers:
    uses: ./.github/workflows/dev.yml
    with:
      name: asan
      command: ./dev release-check asan
