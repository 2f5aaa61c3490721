#!/bin/sh
# Library: etcdctl lock (etcd's Go client)
# Install: debian etcd-client
# Service: etcd
# Source:  https://github.com/etcd-io/etcd/tree/v3.4.23/clientv3/concurrency
# Claims:  renewed lease
# Outdated: Debian 12's version
# Known:   https://github.com/etcd-io/etcd/issues/11456
# Report:  etcdctl 3.4.23
export ETCDCTL_API=3
while true; do
  echo '{"wants": "job"}'
  etcdctl --endpoints http://etcd:2379 lock job --ttl 10 \
    /usr/bin/python3 "$(dirname "$0")/once.py" "$@" ||
    echo '{"lost": "job"}'
  sleep 0.3
done
