name: lockstep
on: [push, pull_request]
jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [1]  # To divide the test over four runners, write [1, 2, 3, 4].
    runs-on: ubuntu-24.04
    defaults:
      run:
        working-directory: DIRECTORY
    steps:
      - uses: actions/checkout@v6
      - run: touch ~/lockstep-start
      - uses: OWNER/lockstep@vVERSION  # OWNER: the owner of Lockstep's repository
      # GUESS: install the servers, and what your programs need.
      - run: SETUP
      # The shards and the cache need the same times on every runner. Install nothing after this.
      - name: Set the modification times
        run: |
          sudo python3 -IB - /usr "$GITHUB_WORKSPACE" ~/lockstep-start <<'END'
          FILE_TIMES
          END
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/lockstep/prepared
          key: lockstep-prepared-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: lockstep-prepared-
      # The default branch gets the whole search for races. Other branches race only what has changed.
      - uses: actions/cache/restore@v5
        if: github.ref_name != github.event.repository.default_branch
        with:
          path: ~/.cache/lockstep/races
          key: lockstep-races-${{ matrix.shard }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: lockstep-races-${{ matrix.shard }}-
      # Exit codes 1 and 2 are results, which the job `test` merges.
      - name: Test
        env:
          OUT: ${{ runner.temp }}/lockstep-shards/${{ matrix.shard }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          INCREMENTAL: ${{ github.ref_name != github.event.repository.default_branch && '--incremental' || '' }}
        run: lockstep test -o "$OUT" --junit "$OUT/junit.xml" --shard "$SHARD" $INCREMENTAL || [ $? -le 2 ]
      - uses: actions/cache/save@v5
        if: github.ref_name == github.event.repository.default_branch
        with:
          path: ~/.cache/lockstep/races
          key: lockstep-races-${{ matrix.shard }}-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: lockstep-shard-${{ matrix.shard }}
          overwrite: true
          path: ${{ runner.temp }}/lockstep-shards
      - name: Drop the prepared data that the test did not use
        id: prepared
        if: always() && matrix.shard == 1
        run: |
          cd ~/.cache/lockstep/prepared || exit 0
          find . -mindepth 2 -maxdepth 2 -type d ! -newer ~/lockstep-start -exec rm -rf {} +
          echo "new=$(find . -maxdepth 2 -name inputs -newer ~/lockstep-start -print -quit)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache/save@v5
        if: always() && steps.prepared.outputs.new != ''
        with:
          path: ~/.cache/lockstep/prepared
          key: lockstep-prepared-${{ github.run_id }}-${{ github.run_attempt }}

  # This job has the status of the whole test. GitHub would count a skipped job as passed.
  test:
    needs: shard
    if: always()
    runs-on: ubuntu-24.04
    defaults:
      run:
        working-directory: DIRECTORY
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/lockstep@vVERSION  # OWNER: the owner of Lockstep's repository
      - uses: actions/download-artifact@v7
        with:
          pattern: lockstep-shard-*
          merge-multiple: true
          path: ${{ runner.temp }}/lockstep-shards
      - name: Merge
        env:
          SHARDS: ${{ needs.shard.result }}
        run: |
          lockstep merge lockstep-report "$RUNNER_TEMP"/lockstep-shards/*
          [ "$SHARDS" = success ] || { echo "::error::A shard did not finish. See its log."; exit 1; }
      # An artifact drops the common parent of its paths, so they get the layout of the checkout here.
      - name: Collect the report and the findings
        if: always()
        env:
          APPLICATION: DIRECTORY
        run: |
          mkdir -p "$RUNNER_TEMP/lockstep-artifact/$APPLICATION"
          [ ! -d lockstep-report ] || cp -R lockstep-report "$RUNNER_TEMP/lockstep-artifact"
          [ ! -d lockstep-findings ] || cp -R lockstep-findings "$RUNNER_TEMP/lockstep-artifact/$APPLICATION"
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: lockstep-report
          overwrite: true
          path: ${{ runner.temp }}/lockstep-artifact
