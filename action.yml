name: Lockstep
description: The command lockstep for the steps that follow, with what a project with a lock of its own is built against
branding:
  icon: lock
  color: blue

outputs:
  folder:
    description: Where Lockstep is. Its bin/ is in PATH already.
    value: ${{ steps.get.outputs.folder }}

runs:
  using: composite
  steps:
    # From the release of the tag that this action is used by: seconds.
    - id: get
      shell: bash
      env:
        REF: ${{ github.action_ref }}
        REPOSITORY: ${{ github.action_repository }}
      run: '"$GITHUB_ACTION_PATH/tools/packaging/action.sh" get'

    # Of a branch or a commit there is no release: built once, and kept.
    - id: kept
      if: steps.get.outputs.built == 'no'
      uses: actions/cache@v5
      with:
        path: ${{ steps.get.outputs.folder }}
        key: ${{ steps.get.outputs.key }}
    - if: steps.get.outputs.built == 'no' && steps.kept.outputs.cache-hit != 'true'
      shell: bash
      run: '"$GITHUB_ACTION_PATH/tools/packaging/action.sh" build'

    - shell: bash
      run: '"$GITHUB_ACTION_PATH/tools/packaging/action.sh" use'
