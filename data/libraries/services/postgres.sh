#!/bin/sh
# Install: debian postgresql
# PostgreSQL won't run as root. Its folder is made once, by `postgres.sh prepare`; a run changes a
# copy of its own.
programs=$(echo /usr/lib/postgresql/*/bin)
data=$(cd "$(dirname "$0")/../../.." && pwd)/build/libraries/postgres
as=
[ "$(id -u)" != 0 ] || as='setpriv --reuid postgres --regid postgres --clear-groups'
if [ "$1" = prepare ]; then
  mkdir -p "$data"
  [ -z "$as" ] || chown postgres "$data"
  $as "$programs/initdb" -D "$data" -U postgres -A trust -E UTF8 --locale C --no-sync
  echo 'host all all 0.0.0.0/0 trust' >>"$data/pg_hba.conf"
  exit
fi
exec $as "$programs/postgres" -D "$data" -c listen_addresses='*' -c unix_socket_directories= \
  -c dynamic_shared_memory_type=mmap -c autovacuum=off -c shared_buffers=16MB
