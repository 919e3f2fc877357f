"""Starts the probe or the observer, and then loads the user's own sitecustomize.

Python finds this file through PYTHONPATH, where it hides that of the user.
"""

import _thread
import os
import sys

if "GYRE_REPORTS" in os.environ:
    from _gyre_observer import start

    start(os.environ["GYRE_REPORTS"])
else:
    from _gyre_probe.protocol import watch

    # The module threading doesn't list this thread, so a node that joins all can end.
    _thread.start_new_thread(watch, (os.environ["GYRE_PROBE"],))
sys.path.remove(os.path.dirname(__file__))
this = sys.modules.pop("sitecustomize")
try:
    import sitecustomize  # noqa: F401
except ImportError as error:
    sys.modules["sitecustomize"] = this
    if error.name != "sitecustomize":
        raise
