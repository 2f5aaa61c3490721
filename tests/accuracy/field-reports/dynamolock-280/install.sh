#!/bin/sh
# Builds the program with both versions of the library.
set -eu
export CGO_ENABLED=0
go build -mod=mod -buildvcs=false -o worker-affected .
sed 's|dynamolock/v2 v2.0.2|dynamolock/v2 v2.0.3|' go.mod > fixed.mod
go build -mod=mod -modfile=fixed.mod -buildvcs=false -tags fixed -o worker-fixed .
