# For a tag: runs the nightly checks, then builds the packages for Debian 12 and 13 and the tarball,
# tests them in clean chroots, and attaches them to the release.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
jobs:
  checks:
    uses: ./.github/workflows/nightly.yml
  packages:
    needs: checks
    runs-on: ubuntu-24.04
    container:
      image: debian:bookworm
      options: --privileged  # the clean roots mount /proc
    timeout-minutes: 240
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates ccache curl git gh
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: The tag is the version in CMakeLists.txt
        run: grep -F "project(lockstep VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - run: ./dev package --check
        env:
          LOCKSTEP_REPOSITORY: ${{ github.repository }}
      - run: |
          cd build/packages
          mv trixie/*.deb .
          sha256sum -- *.deb *.tar.gz >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" ./*.deb ./*.tar.gz SHA256SUMS --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
