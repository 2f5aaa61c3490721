#!/bin/sh
# Installs the library into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q \
  redis-rate-limiters==0.2.0 redis==4.6.0 pydantic==1.10.18
