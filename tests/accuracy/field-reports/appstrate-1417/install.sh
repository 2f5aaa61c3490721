#!/bin/sh
# Installs the library into this directory.
set -eu
npm install --prefix . --silent --no-save --no-package-lock ioredis@5.4.1
