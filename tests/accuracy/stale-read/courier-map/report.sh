# shellcheck shell=sh
# A courier's phone waits for a GPS position, and reports it.
sleep 0.2
redis-cli -e -h redis RPUSH reports "$1"
