#!/bin/sh
# Installs the libraries into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q \
  python-dynamodb-lock==0.9.1 boto3==1.36.0 botocore==1.36.0
