"""Rotates the log files, and then removes the old ones."""

import time

import locket


class Job:
    def __init__(self, seconds):
        self.seconds = seconds
        self.lock = locket.lock_file("/dev/shm/shared/logs.lock")

    def run(self):
        print('{"wants": "logs"}', flush=True)
        with self.lock:
            print('{"holds": "logs"}', flush=True)
            time.sleep(self.seconds)
            print('{"releases": "logs"}', flush=True)


rotation = Job(seconds=1)
cleanup = Job(seconds=0.5)
while True:
    rotation.run()
    cleanup.run()
    time.sleep(2)
