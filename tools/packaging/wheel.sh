#!/usr/bin/env bash
# wheel.sh TARBALL DIRECTORY: repackages the tarball as a Python wheel.
# shellcheck source=tools/packaging/repack.sh
source "$(dirname "${BASH_SOURCE[0]}")/repack.sh"

# pip copies .data/data into the environment's prefix. The executable is then the environment's
# bin/lockstep, and needs no Python launcher. It finds py-spy beside itself, for source lines.
unpack_into "$work/lockstep-$version.data/data"
info=$work/lockstep-$version.dist-info
mkdir "$info"
cp "$work/lockstep-$version.data/data/share/doc/lockstep/LICENSE" "$info/"
cat >"$info/METADATA" <<END
Metadata-Version: 2.1
Name: lockstep
Version: $version
Summary: $summary
License: MIT
Requires-Dist: py-spy>=0.4
Description-Content-Type: text/plain

This package installs the lockstep command. It has no Python module. The licenses of the bundled
libraries are in share/doc/lockstep/licenses.
END
# tarball/symbol_versions.sh has checked the limits that this tag promises.
cat >"$info/WHEEL" <<END
Wheel-Version: 1.0
Generator: lockstep
Root-Is-Purelib: false
Tag: py3-none-manylinux_2_34_$machine
END
/usr/bin/python3 -m wheel pack "$work" --dest-dir "$directory" >/dev/null
