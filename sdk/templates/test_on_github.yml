name: lockstep
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-24.04
    defaults:
      run:
        working-directory: DIRECTORY
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/lockstep@vVERSION  # OWNER: the owner of Lockstep's repository
      # GUESS: install the servers, and what your programs need.
      - run: SETUP
      - run: lockstep test -o lockstep-report --junit lockstep-report/junit.xml
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: lockstep-report
          path: |
            PREFIXlockstep-report
            PREFIXlockstep-findings
