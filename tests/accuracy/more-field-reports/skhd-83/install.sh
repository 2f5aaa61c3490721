#!/bin/sh
# Builds the program.
set -eu
cc -g -O1 -Wall -o worker worker.c
