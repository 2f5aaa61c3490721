#!/bin/sh
# Builds the affected server, and installs the client library.
set -eu
CGO_ENABLED=0 GOBIN=$PWD/affected go install github.com/nats-io/nats-server/v2@v2.8.4
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q nats-py==2.9.0
