#!/bin/sh
# Installs the library into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q redlock==1.0.0 redis==3.5.3
