#!/usr/bin/env bash
# Installs the wheel into a virtual environment, as an ordinary user in a fresh chroot, and tests it.
# Usage: wheel.sh WHEEL TARBALL [SUITE]. Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
wheel=$1 tarball=$2 venv=/home/user/venv

# This compares each file with its hash in the wheel's RECORD.
/usr/bin/python3 -m wheel unpack "$wheel" --dest "$work" >/dev/null

enter_root "${3:-}"
apt_install python3-venv
install -m 644 "$wheel" "$root/"
# The example's programs import Debian's Python packages.
as_user python3 -m venv --system-site-packages $venv
# The chroot has no settings for pip's index, so the host gets the wheel's dependencies.
/usr/bin/python3 -m pip download --quiet --dest "$root/wheels" "$wheel"
chmod -R a+rX "$root/wheels"
as_user $venv/bin/pip install --no-index --find-links /wheels "/${wheel##*/}"
as_user $venv/bin/py-spy --version
expect_files_of "$tarball" "$root$venv"
test_installation $venv
test_interrupt $venv/bin/lockstep

as_user $venv/bin/pip uninstall --yes lockstep
left=$(find "$root$venv" -ipath '*/venv/*lockstep*' -not -type d)
[[ -z $left ]] || { echo "left behind: $left"; exit 1; }
echo "$suite: the wheel installs, works and uninstalls cleanly"
