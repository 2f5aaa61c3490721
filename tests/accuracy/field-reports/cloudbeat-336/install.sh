#!/bin/sh
# Builds the program with the library.
set -eu
CGO_ENABLED=0 go build -mod=mod -buildvcs=false -o worker .
