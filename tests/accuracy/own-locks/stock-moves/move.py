"""Moves stock between two warehouses, which the parent process has locked."""
import sys
import time

seconds, *warehouses = sys.argv[1:]
for name in warehouses:
    print('{"holds": "%s"}' % name, flush=True)
time.sleep(float(seconds))
for name in warehouses:
    print('{"releases": "%s"}' % name, flush=True)
