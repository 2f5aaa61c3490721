#!/usr/bin/env bash
# MariaDB, etcd and ZooKeeper start by name, and give one digest in separate processes.
# Usage: services.sh LOCKSTEP
set -euo pipefail
lockstep=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LOCKSTEP_CACHE=$work/cache
mkdir "$work/app"
cd "$work/app"
echo "CREATE TABLE t (n int); INSERT INTO t VALUES (0);" >schema.sql
cat >lockstep.toml <<'END'
duration = "5s"

[services]
db = { kind = "mariadb", init = "schema.sql", database = "shop" }
kv = "etcd"
zk = "zookeeper"

[app]
command = """mariadb -h 127.0.0.1 -uann -psecret shop -e 'SELECT GET_LOCK("job", 9);
  DO SLEEP(1); UPDATE t SET n = n + 1'"""
replicas = 2

[[invariant]]
sql = "SELECT n = 2 FROM t"

[[invariant]]
command = "curl -s localhost:2379/health | grep true"

[[invariant]]
command = "bash -c 'exec 3<>/dev/tcp/zk/2181; echo srvr >&3; grep standalone <&3'"
END
"$lockstep" run lockstep.toml -o ../out | tee ../said
grep -q "job on db-1 (GET_LOCK)" ../said
"$lockstep" replay ../out || [[ $? == 1 ]]
