#!/bin/sh
# Installs the library into this directory.
set -eu
npm install --prefix . --silent --no-save --no-package-lock lockfile@0.4.2
