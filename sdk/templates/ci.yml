# Tests my-lock on each push. On another CI system, install Lockstep first:
#   tar -xzf lockstep-VERSION-linux-x86_64.tar.gz  # from a Lockstep release
#   export PATH="$PWD/lockstep-VERSION-linux-x86_64/bin:$PATH" CXX=g++-12
name: lockstep
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/lockstep@vVERSION  # OWNER: the owner of Lockstep's repository
      - run: cmake -B build && cmake --build build
      - run: ctest --test-dir build --output-on-failure
      - run: lockstep test --accept risks --junit build/lockstep.xml
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: lockstep-failures
          path: |
            build/lockstep-failures
            build/lockstep.xml
            lockstep-findings
