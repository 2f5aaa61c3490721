#!/usr/bin/env bash
# Real clients of ZooKeeper and etcd get inferred locks and causes.
# Usage: clients.sh LOCKSTEP CASE
set -euo pipefail
lockstep=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LOCKSTEP_CACHE=$work/cache
mkdir "$work/app"
cp "$(dirname "$0")"/{*.py,../../../examples/clusters/*.py} "$work/app"
cd "$work/app"

# Runs lockstep, which must exit with the code $1.
expect() {
  local status=0
  "$lockstep" "${@:2}" | tee "$work/output" || status=$?
  [[ $status == "$1" ]]
}

# The output may be wrapped anywhere.
says() {
  [[ $(tr -s ' \n' ' ' <"$work/output") == *"$1"* ]]
}

run_application() {
  printf '[services]\n%s = "%s"\n[app]\nreplicas = 3\ncommand = "%s"\n' "$1" "$1" "$2" \
    >lockstep.toml
  expect 0 run lockstep.toml --duration 5s -v
}

case $2 in
  skipped-queue)
    expect 1 test ./queue_worker.py --service zookeeper --faults client-crash --quick
    says "getChildren /job"
    says "List the queue again after waking"
    expect 0 test './queue_worker.py recheck' --service zookeeper --faults client-crash --quick
    ;;
  kazoo)
    run_application zookeeper ./recipes.py
    says "/mutex on zookeeper-1 (a queue of ephemeral nodes, lease 4 s)"
    if says /members || says /readers || says "/permits on" || says /permits/; then exit 1; fi
    ;;
  etcdctl)
    run_application etcd \
      "sh -c 'while etcdctl --endpoints etcd:2379 lock job --ttl 3 sleep 1; do :; done'"
    says "job on etcd-1 (a queue of keys, lease 3 s)"
    ;;
  power-loss)
    expect 0 run ./zookeeper_worker.py --service zookeeper:3 --faults power-loss --duration 8s \
      --require servers-survive
    ;;
  *) exit 64 ;;
esac
