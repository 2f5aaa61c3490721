#!/bin/sh
# Encodes one video in three passes. There are two encoders, and each has a lock file.
VARIANT=$1

cleanup() {
    exec 9>&-
}

slot=0
while :; do
    exec 9>>"/dev/shm/shared/encoder-$slot.lock"
    flock -w 2 9 && break
    slot=$((1 - slot))
done

if [ "$VARIANT" = wrong ]; then
    trap cleanup EXIT TERM
else
    trap cleanup EXIT
    trap : TERM  # Finishes the video before a deploy.
fi

echo '{"holds": "encoders", "permits": 2}'
for _ in 1 2 3; do
    sleep 1
done
echo '{"releases": "encoders"}'
