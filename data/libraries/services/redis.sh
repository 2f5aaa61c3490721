#!/bin/sh
# Install: debian redis-server
# It keeps what it granted: synced every second, as by default, it may forget the latest when it is
# killed (https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/).
# A node's disk begins as the machine's, where another Redis may have left files of the usual names.
exec redis-server --port 6379 --protected-mode no --dir /tmp --appendonly yes --appendfsync always \
  --appenddirname lockstep-redis --loglevel warning
