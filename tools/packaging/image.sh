#!/usr/bin/env bash
# image.sh TARBALL DIRECTORY: adds the tarball to a minimal Debian 12, and writes an archive for
# `docker load`. It needs no container engine, but it needs root or subordinate user IDs
# (subuid(5)). The tarball must be for this machine's architecture.
container=$(cd "$(dirname "${BASH_SOURCE[0]}")/../container" && pwd)
# shellcheck source=tools/packaging/repack.sh
source "$(dirname "${BASH_SOURCE[0]}")/repack.sh"

# The user, the paths and the command are the same as in the Containerfile. The last hook removes
# this machine's settings, and a private key that all copies of the image would share.
# shellcheck disable=SC2016  # mmdebstrap passes the root directory as $1
mmdebstrap --variant=apt --include="$(grep -v '^#' "$container/packages.txt" | paste -sd,)" \
  --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/doc/*' \
  --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  --customize-hook='chroot "$1" useradd --create-home --shell /bin/bash --uid 1000 lockstep' \
  --customize-hook='chroot "$1" install -d -o lockstep -g lockstep /project' \
  --customize-hook='chroot "$1" pg_dropcluster 15 main' \
  --customize-hook='cd "$1" && rm -f etc/hostname etc/resolv.conf etc/ssl/*/ssl-cert-snakeoil.*' \
  bookworm "$work/debian.tar" >"$work/log" 2>&1 || {
  tail -n 20 "$work/log" >&2
  echo "error: mmdebstrap cannot create the image. To skip the image, add --no-image." >&2
  exit 1
}
unpack_into "$work/lockstep/usr"
tar -C "$work/lockstep" --sort=name --owner=0 --group=0 --numeric-owner -cf "$work/lockstep.tar" usr

image=$work/oci:lockstep
umoci init --layout "$work/oci"
umoci new --image "$image"
for layer in debian lockstep; do umoci raw add-layer --image "$image" "$work/$layer.tar"; done
umoci config --image "$image" --config.user lockstep --config.workingdir /project \
  --config.env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
  --config.cmd lockstep --config.cmd doctor \
  --config.label "org.opencontainers.image.description=$summary" \
  --config.label "org.opencontainers.image.version=$version"
skopeo copy --quiet --additional-tag lockstep:latest "oci:$image" \
  "docker-archive:$work/image.tar:lockstep:$version"
# Debian 12's Podman rejects this archive if it is gzipped.
zstd --quiet -9 <"$work/image.tar" >"$directory/lockstep-$version-image-$machine.tar.zst"
