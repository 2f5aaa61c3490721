#!/bin/sh
# Installs each version of the library into its own environment.
set -eu
install_into() {
  environment=$1
  shift
  /usr/bin/python3 -m venv --without-pip "$environment"
  /usr/bin/python3 -m pip --python "$environment/bin/python" install -q "$@"
}
install_into affected filelock==3.12.4
install_into fixed filelock==3.16.1
