"""The check itself is broken: it misspells a variable."""
from mini import redis

balance = int(redis("GET", "balance") or 0)
assert balanse >= 0  # noqa: F821
