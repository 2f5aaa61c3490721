# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# `./dev arm64`: a cross build, compared with the native build under qemu-user. Sourced by ./dev.

# Unpacks Debian's arm64 libraries into a directory. apt gets its own lists, so the machine does not
# become a multiarch system.
make_sysroot() {
  local sysroot=$1 work=$1.apt options libraries file
  mapfile -t libraries < <(packages_in program tests | cut -d'|' -f1 | grep -e '-dev$')
  mkdir -p "$work"/{lists,archives}/partial
  : >"$work/status"
  options=(-q -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::Cache=$work"
    -o "Dir::State::Lists=$work/lists" -o "Dir::State::status=$work/status"
    -o Debug::NoLocking=true -o "APT::Sandbox::User=$(id -un)")
  say "Downloading the arm64 libraries (log: ${work#"$root"/}/log)"
  {
    apt-get "${options[@]}" update &&
      apt-get "${options[@]}" install -y --download-only --no-install-recommends "${libraries[@]}"
  } >"$work/log" 2>&1 || die "apt-get cannot download them: $(grep -m 1 '^E:' "$work/log")"
  for file in "$work"/archives/*.deb; do dpkg-deb -x "$file" "$work/root"; done
  # An absolute link would lead to this machine's own libraries.
  find "$work/root" -type l -lname '/*' | while IFS= read -r file; do
    ln -sfnr "$work/root$(readlink "$file")" "$file"
  done
  mv "$work/root" "$sysroot"
  rm -r "$work"
}

do_arm64() {
  local runs=${1:-50} tree=$root/build/arm64 reference
  need program tests arm64
  [[ -d $tree/sysroot ]] || make_sysroot "$tree/sysroot"
  configure arm64 LOCKSTEP_TESTS=ON
  compile arm64 lockstep lockstep_digests
  reference=$(digests_of release "$runs" 1)
  qemu-aarch64 -L "$tree/sysroot" "$tree/lockstep_digests" "$runs" 1 >"$tree/digests.txt"
  diff "$reference" "$tree/digests.txt" || die "the digests of arm64 differ from this machine's"
  qemu-aarch64 -L "$tree/sysroot" "$tree/lockstep" demo -q -o "$tree/demo" >/dev/null
  printf '%s scenarios gave the same digests on arm64 and %s\n' "$runs" "$(uname -m)"
}
