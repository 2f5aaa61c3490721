"""The work of worker.py, once: for commands that run another under their lock."""
from worker import change

change()
