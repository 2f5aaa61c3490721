#!/bin/sh
# Builds the program with both versions of the library.
set -eu
for version in affected fixed; do
  (cd "$version" && CGO_ENABLED=0 go build -mod=mod -buildvcs=false -o worker .)
done
