# Set the CI/CD variable LOCKSTEP_TARBALL to the address of Lockstep's tarball. The runner must allow
# user namespaces: see "Run Lockstep in a container" in the manual.
lockstep:
  image: debian:bookworm
  before_script:
    - apt-get update && apt-get install -y curl sudo
    - curl -fsSL "$LOCKSTEP_TARBALL" | tar -xz -C /usr/local --strip-components=1
    - cd build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init
    # GUESS: install the servers, and what your programs need.
  script:
    - lockstep test -o lockstep-report --junit lockstep-report/junit.xml
  artifacts:
    when: always
    paths:
      - build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init/lockstep-report
      - build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init/lockstep-findings
    reports:
      junit: build/quick/scratch/lockstep-Commands/HelpExamples-RunAsPrinted/init/lockstep-report/junit.xml
