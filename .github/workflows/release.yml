# For a tag: runs the nightly checks, then builds the packages for Debian 12 and 13, the tarball,
# the wheel, the npm package and the image. It tests them, and attaches them to the release.
# Each architecture has its own runner.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  checks:
    uses: ./.github/workflows/nightly.yml
  packages:
    needs: checks
    strategy:
      matrix:
        architecture: [amd64, arm64]
    runs-on: ${{ matrix.architecture == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    container:
      image: debian:bookworm
      options: --privileged  # the clean roots mount /proc, and Podman runs the image
    timeout-minutes: 240
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates ccache curl git
      - uses: actions/checkout@v6
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: The tag is the version in CMakeLists.txt
        run: grep -F "project(lockstep VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - run: ./dev package --native --check
        env:
          LOCKSTEP_REPOSITORY: ${{ github.repository }}
      - run: mv build/packages/trixie/*.deb build/packages/
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.architecture }}
          path: build/packages/lockstep*
          if-no-files-found: error
  publish:
    needs: packages
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: packages-*
          merge-multiple: true
      - run: |
          sha256sum -- *.deb *.tar.gz *.whl *.tgz *.zst >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" ./*.deb ./*.tar.gz ./*.whl ./*.tgz ./*.zst SHA256SUMS --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
