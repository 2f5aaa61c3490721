# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev findings [NAME]...`: tests published failures on real clusters. Sourced by ./dev.

# Debian's Python runs the script, because the releases that it installs use Debian's psycopg2.
do_findings() {
  do_build
  need tests real
  PATH=$PATH:/usr/sbin /usr/bin/python3 "$root/tools/scripts/findings.py" \
    "$root/build/release/lockstep" "$root/out/findings" "$@"
}
