#!/bin/sh
# Library: flock(1)
# Install: debian util-linux
# Service: none
# Source:  https://github.com/util-linux/util-linux/blob/master/sys-utils/flock.c
# Claims:  process
# Outdated: Debian 12's version
while true; do
  echo '{"wants": "job"}'
  flock /dev/shm/shared/job /usr/bin/python3 "$(dirname "$0")/once.py" "$@" ||
    echo '{"lost": "job"}'
  sleep 0.3
done
