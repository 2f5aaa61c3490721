#!/bin/sh
# Installs the libraries into this directory.
set -eu
npm install --prefix . --silent --no-save --no-package-lock pg@8.13.1
