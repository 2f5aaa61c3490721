#!/usr/bin/env bash
# A worker reaches the server that --service or the setting "service" names.
# Usage: worker_service.sh LOCKSTEP SERVICE
set -euo pipefail
lockstep=$1 service=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LOCKSTEP_CACHE=$work/cache
mkdir "$work/app"
cd "$work/app"
case $service in
  etcd) request='curl -sf http://etcd:2379/health' ;;
  zookeeper) request='exec 3<>/dev/tcp/zookeeper/2181; echo srvr >&3; grep standalone <&3' ;;
  postgres) request='psql -h postgres -U postgres -c "SELECT 1"' ;;
  mariadb) request='mariadb -h mariadb -u worker -e "SELECT 1"' ;;
esac
cat >worker <<END
#!/bin/bash -e
$request
echo '{"holds": "job"}'
echo '{"releases": "job"}'
END
chmod +x worker
"$lockstep" run ./worker -c 1 --duration 10s --service "$service"
