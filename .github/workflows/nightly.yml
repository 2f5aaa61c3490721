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
        include:
          - name: full-suite
            command: ./dev libraries && ./dev playground && ./dev test --preset release --long --real --browser
          - name: clang  # without unity builds and precompiled headers
            command: ./dev test --preset clang
          - name: clang-asan
            command: ./dev test --preset clang-asan
          - name: clang-tsan
            command: ./dev test --preset clang-tsan
          - name: digests
            command: ./dev digests
          - name: arm64
            command: ./dev arm64
          - name: fuzzers
            command: ./dev fuzz && ./dev agree
          - name: generated-files
            command: ./dev costs --check && ./dev docs && ./dev workflows
    uses: ./.github/workflows/dev.yml
    with:
      name: ${{ matrix.name }}
      command: ${{ matrix.command }}
