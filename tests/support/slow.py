"""Marks a Python test that runs only with `./dev test --long`."""

import os
import unittest

slow = unittest.skipUnless(os.environ.get("LOCKSTEP_LONG_TESTS"), "it is slow, so it needs --long")
