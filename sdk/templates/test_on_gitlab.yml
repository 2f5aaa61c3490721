# Set the CI/CD variable LOCKSTEP_TARBALL to the address of Lockstep's tarball. The runner must allow
# user namespaces: see "Run Lockstep in a container" in the manual.
lockstep-shard:
  parallel: 1  # To divide the test over four runners, write 4.
  image: debian:bookworm
  before_script:
    - touch ~/lockstep-start
    - apt-get update && apt-get install -y curl python3 sudo
    - curl -fsSL "$LOCKSTEP_TARBALL" | tar -xz -C /usr/local --strip-components=1
    # GitLab's own archive would not keep the owners of the files.
    - mkdir -p ~/.cache/lockstep/prepared
    - if [ -e lockstep-prepared.tar ]; then tar -xf lockstep-prepared.tar -C ~/.cache/lockstep; fi
    - rm -f lockstep-prepared.tar
    # The default branch gets the whole search for races. Other branches race only what has changed.
    - |
      incremental=
      if [ "$CI_COMMIT_REF_NAME" != "$CI_DEFAULT_BRANCH" ] && [ -d lockstep-races ]; then
        incremental=--incremental
        cp -RT lockstep-races ~/.cache/lockstep/races
      fi
      rm -rf lockstep-races
    - cd DIRECTORY
    # GUESS: install the servers, and what your programs need.
    - SETUP
    # The shards and the cache need the same times on every runner. Install nothing after this.
    - |
      python3 -IB - /usr "$CI_PROJECT_DIR" ~/lockstep-start <<'END'
      FILE_TIMES
      END
  script:
    # Exit codes 1 and 2 are results, which the job `lockstep` merges.
    - |
      out=lockstep-shards/${CI_NODE_INDEX:-1} code=0
      lockstep test -o "$out" --junit "$out/junit.xml" --shard "${CI_NODE_INDEX:-1}/$CI_NODE_TOTAL" $incremental || code=$?
      [ ! -d ~/.cache/lockstep/races ] || cp -RT ~/.cache/lockstep/races "$CI_PROJECT_DIR/lockstep-races"
      find ~/.cache/lockstep/prepared -mindepth 2 -maxdepth 2 -type d ! -newer ~/lockstep-start -exec rm -rf {} +
      tar -cf "$CI_PROJECT_DIR/lockstep-prepared.tar" -C ~/.cache/lockstep prepared
      [ "$code" -le 2 ] || exit "$code"
  cache:
    - key: lockstep-prepared
      when: always
      paths:
        - lockstep-prepared.tar
    - key: lockstep-races-$CI_COMMIT_REF_SLUG-$CI_NODE_INDEX
      fallback_keys: [lockstep-races-$CI_DEFAULT_BRANCH-$CI_NODE_INDEX]
      unprotect: true  # Otherwise other branches could not read what the default branch has saved.
      paths:
        - lockstep-races
  artifacts:
    when: always
    paths:
      - PREFIXlockstep-shards
    reports:
      junit: PREFIXlockstep-shards/*/junit.xml

# This job has the status of the whole test.
lockstep:
  needs: [lockstep-shard]
  when: always
  image: debian:bookworm
  before_script:
    - apt-get update && apt-get install -y curl
    - curl -fsSL "$LOCKSTEP_TARBALL" | tar -xz -C /usr/local --strip-components=1
    - cd DIRECTORY
  script:
    - lockstep merge lockstep-report lockstep-shards/*
  artifacts:
    when: always
    paths:
      - PREFIXlockstep-report
      - PREFIXlockstep-findings
