#!/usr/bin/env bash
# Loads the image into a temporary store, and runs it with Podman and the options in
# docs/containers.md. Usage: image.sh IMAGE TARBALL. Exits with 77 if this machine cannot run the test.
set -euo pipefail
# shellcheck source=tests/packages/clean_root.sh
source "$(dirname "${BASH_SOURCE[0]}")/clean_root.sh"
image=$1 tarball=$2
[[ $(id -u) == 0 ]] || { echo "needs root"; exit 77; }
command -v podman >/dev/null || { echo "needs podman"; exit 77; }

# The vfs driver also works inside a container, and leaves no mount behind.
engine() {
  podman --runtime runc --storage-driver vfs --root "$work/store" --runroot "$work/run" \
    --tmpdir "$work/tmp" "$@"
}

# Podman's default limits are higher than some hosts allow.
run() {
  engine run --rm --pull never --network none --cap-drop ALL --ulimit nofile=4096 \
    --ulimit nproc=4096 "$@"
}

engine load --quiet --input "$image"
mkdir "$work/usr"
run lockstep tar -C /usr -c bin/lockstep include lib share | tar -x -C "$work/usr"
expect_files_of "$tarball" "$work/usr"
run lockstep cat /usr/share/lockstep/seccomp.json >"$work/seccomp.json"
run lockstep | grep '^yes  playground'

# finds_bug UID OPTION...: a user with this ID owns the project.
finds_bug() {
  local project=$work/shop-$1 code=0
  cp -r "$source/examples/ticket_shop" "$project"
  chown -R "$1:$1" "$project"
  run "${@:2}" --security-opt "seccomp=$work/seccomp.json" --security-opt apparmor=unconfined \
    -v "$project:/project" lockstep lockstep test --runs 1 -o report >"$work/output" 2>&1 || code=$?
  if [[ $code != 1 || ! -s $project/report/index.html ]] ||
    ! grep -q 'no seat is sold twice' "$work/output"; then
    cat "$work/output"
    exit 1
  fi
}
finds_bug 1000
# Docker adds no entry to /etc/passwd for another user.
finds_bug 4321 --user 4321:4321 --passwd=false --security-opt unmask=ALL
echo "the image loads, and finds the bug of the example application as an ordinary user"
