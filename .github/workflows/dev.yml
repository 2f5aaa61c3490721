# Runs one command in a fresh Debian container. The other workflows call this one.
name: dev
on:
  workflow_call:
    inputs:
      name:
        description: Names the job and its cache
        type: string
        required: true
      command:
        type: string
        required: true
permissions:
  contents: read
jobs:
  run:
    name: ${{ inputs.name }}
    runs-on: ubuntu-24.04
    container:
      image: debian:bookworm
      # The tests create their own mounts and namespaces. Users need less: see docs/containers.md.
      options: --privileged
    env:
      LOCKSTEP_REQUIRE_PROGRAMS: 1  # Tests of real programs fail instead of being skipped.
    timeout-minutes: 240
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates ccache git
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # The linters find the new files in the history.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/lockstep-lint
          key: ${{ inputs.name }}:${{ github.sha }}
          restore-keys: "${{ inputs.name }}:"
      - if: inputs.name == 'stacks'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: bash -e -c "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
