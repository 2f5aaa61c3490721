#!/bin/sh
# The job that runs under the lock.
echo '{"holds": "backup"}'
trap 'echo "{\"releases\": \"backup\"}"' EXIT
trap 'kill "$!"; exit' TERM
sleep 3 &
wait
