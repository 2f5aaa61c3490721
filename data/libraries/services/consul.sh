#!/bin/sh
# Install: conda-forge consul=1.7.3
# Not `-dev`, which keeps nothing on disk.
exec "$(dirname "$0")/../../../build/libraries/conda/bin/consul" agent -server -bootstrap \
  -data-dir /tmp/lockstep-consul -bind 127.0.0.1 -client 0.0.0.0 -log-level err \
  -hcl 'disable_update_check = true' -hcl 'performance { raft_multiplier = 1 }'
