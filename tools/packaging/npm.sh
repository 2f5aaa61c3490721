#!/usr/bin/env bash
# npm.sh TARBALL DIRECTORY: repackages the tarball as an npm package.
# shellcheck source=tools/packaging/repack.sh
source "$(dirname "${BASH_SOURCE[0]}")/repack.sh"

unpack_into "$work/package"
cp "$work/package/share/doc/lockstep/LICENSE" "$work/package/"
cpu=${machine/x86_64/x64}
# `bin` names the executable itself, so no launcher has to forward signals or exit codes.
cat >"$work/package/package.json" <<END
{
  "name": "lockstep",
  "version": "$version",
  "description": "$summary",
  "license": "MIT",
  "bin": {"lockstep": "bin/lockstep"},
  "os": ["linux"],
  "cpu": ["${cpu/aarch64/arm64}"],
  "libc": ["glibc"]
}
END
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
  -cf - package | gzip -n >"$directory/lockstep-$version-npm-$machine.tgz"
