#!/bin/sh
# A service that must run on only one host.
trap 'echo "{\"releases\": \"scheduler\"}"; exit 0' TERM INT
echo '{"holds": "scheduler"}'
while :; do
  sleep 1
done
