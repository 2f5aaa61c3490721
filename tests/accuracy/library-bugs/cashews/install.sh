#!/bin/sh
# Installs the library into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q cashews==5.3.1 redis==4.5.5
