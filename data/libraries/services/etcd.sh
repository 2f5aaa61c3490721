#!/bin/sh
# Install: debian etcd-server
exec etcd --data-dir /tmp/lockstep-etcd --logger zap --log-level error \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379 \
  --listen-peer-urls http://127.0.0.1:2380
