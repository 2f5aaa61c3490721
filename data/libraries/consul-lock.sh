#!/bin/sh
# Library: consul lock
# Install: conda-forge consul=1.7.3
# Service: consul
# Source:  https://github.com/hashicorp/consul/blob/v1.7.3/command/lock/lock.go
# Claims:  session
# Lease:   measured
# Outdated: conda-forge's version
#
# Consul keeps a session for up to twice its TTL.
here=$(dirname "$0")
while true; do
  echo '{"wants": "job"}'
  "$here/../../build/libraries/conda/bin/consul" lock -http-addr consul:8500 job \
    /usr/bin/python3 "$here/once.py" "$@" ||
    echo '{"lost": "job"}'
  sleep 0.3
done
