#!/bin/sh
# Installs the library into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q sherlock==0.4.0 redis==5.0.8
