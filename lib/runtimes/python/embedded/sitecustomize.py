"""Starts the probe, and then loads the user's own sitecustomize, which this file hides.

Python finds this file through PYTHONPATH.
"""

import _thread
import os
import sys

from _gyre_probe.protocol import watch

# The module threading doesn't list this thread, so a node that joins all threads ends.
_thread.start_new_thread(watch, (os.environ["GYRE_PROBE"],))
sys.path.remove(os.path.dirname(__file__))
this = sys.modules.pop("sitecustomize")
try:
    import sitecustomize  # noqa: F401
except ImportError as error:
    sys.modules["sitecustomize"] = this
    if error.name != "sitecustomize":
        raise
