#!/bin/sh
# fingerprint.sh TEMPLATE OUTPUT FILE...: copies the template, with a hash of the files' names and
# contents in place of @FINGERPRINT@.
set -eu
template=$1 output=$2
shift 2
hash=$(sha256sum -- "$@" | sha256sum | cut -c 1-16)
sed "s/@FINGERPRINT@/$hash/" "$template" >"$output"
