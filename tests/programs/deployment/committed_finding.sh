#!/bin/sh
# committed_finding.sh LOCKSTEP: a finding of the example shop that is committed in one checkout fails
# in a clone at another path, as another user and after an unrelated edit, and passes with each of
# three fixes.
# Exits with 77 if this machine cannot run it.
set -eu
for program in git gunicorn redis-server patch setpriv; do command -v $program >/dev/null || exit 77; done
ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1 || exit 77
work=$(mktemp -d /tmp/lockstep-finding.XXXXXX)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
cp "$1" "$work/lockstep"
export PATH="$work:/usr/bin:/bin"
cd "$work"

# expect CODE TEXT COMMAND...
expect() {
  wanted=$1 text=$2 code=0
  shift 2
  "$@" >"$work/output" 2>&1 || code=$?
  cat "$work/output"
  test $code = "$wanted" && grep -q "$text" "$work/output"
}

# Without root, the second checkout has only another home directory.
as_other_user() {
  [ "$(id -u)" != 0 ] || set -- setpriv --reuid nobody --regid nogroup --clear-groups "$@"
  env -u XDG_CACHE_HOME -u LOCKSTEP_CACHE -u TMPDIR HOME="$work/other" "$@"
}

lockstep new example first
cd first
expect 1 '^BUG' lockstep test --quick
test "$(grep -o 'request = [0-9]*, load' lockstep-findings/*/scenario.toml | wc -l)" = 2
git init -q
git add .
git -c user.name=Test -c user.email=test@example.org commit -qm 'Keep the finding'
git clone -q . "$work/other/a longer path"
cd "$work/other/a longer path"
sed -i 's/^import os$/import decimal\nimport os/' shop.py
echo 'app.add_url_rule("/price", view_func=lambda: str(decimal.Decimal(5)))' >>shop.py
[ "$(id -u)" != 0 ] || chown -R nobody "$work/other"
expect 1 '^BUG.*no seat is sold twice' as_other_user lockstep test lockstep-findings
patch shop.py fix.patch
expect 0 '^PASS' as_other_user lockstep test lockstep-findings
patch -R shop.py fix.patch
sed -i 's/with cache.lock.*/if True:/; s/\(SELECT sold .*%s\)"/\1 FOR UPDATE"/' shop.py
expect 0 '^PASS' as_other_user lockstep test lockstep-findings
atomic='UPDATE concerts SET sold = sold + 1 WHERE id = %s RETURNING sold - 1'
sed -i "/UPDATE concerts/d; s/SELECT sold .*FOR UPDATE/$atomic/" shop.py
expect 0 '^PASS' as_other_user lockstep test lockstep-findings
