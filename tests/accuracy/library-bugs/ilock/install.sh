#!/bin/sh
# Installs the library into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q ilock==1.0.3 portalocker==2.10.1
