# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev findings`: reproduces published findings on real clusters. Sourced by ./dev.

# Jepsen tested etcd 3.4.3, which Debian lacks. Without micromamba, Debian's version is used.
do_findings() {
  local etcd=$root/build/findings/conda
  do_build
  need tests real
  if [[ ! -x $etcd/bin/etcd ]] && command -v micromamba >/dev/null; then
    say "Installing etcd 3.4.3 with micromamba (log: build/findings/conda.log)"
    mkdir -p "$root/build/findings"
    micromamba create -y -p "$etcd" --override-channels -c conda-forge etcd=3.4.3 \
      >"$root/build/findings/conda.log" 2>&1 || die "micromamba cannot install etcd 3.4.3"
  fi
  PATH=$etcd/bin:$PATH:/usr/sbin /usr/bin/python3 "$root/tools/scripts/findings.py" \
    "$root/build/release/lockstep" "$root/out/findings"
}
