"""Python imports this before a program. It loads the hook that Lockstep has put beside it."""

import importlib
import os
import sys


def import_hidden_module() -> None:
    """The system or the project may have a sitecustomize module too."""
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        importlib.import_module(__name__)
    except ImportError:
        sys.modules[__name__] = this


hook = importlib.import_module("lockstep_hook")
import_hidden_module()
hook.install()
