name: lockstep
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-24.04
    defaults:
      run:
        working-directory: "build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init"
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/lockstep@v0.1.0  # OWNER: the owner of Lockstep's repository
      # GUESS: install the servers, and what your programs need.
      - run: lockstep test -o lockstep-report --junit lockstep-report/junit.xml
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: lockstep-report
          path: |
            build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init/lockstep-report
            build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init/lockstep-findings
