#!/bin/sh
# Installs the libraries into this directory.
set -eu
npm install --prefix . --silent --no-save --no-package-lock \
  dynamodb-lock-client@0.7.3 aws-sdk@2.1692.0
