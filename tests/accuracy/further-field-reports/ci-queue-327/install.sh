#!/bin/sh
# Installs the libraries into this directory.
set -eu
/usr/bin/python3 -m venv --without-pip venv
/usr/bin/python3 -m pip --python venv/bin/python install -q redis==5.2.1
