"""Starts Gyre's parts inside a node, and then loads the user's own sitecustomize.

Python finds this file through PYTHONPATH, where it hides that of the user.
"""

import _thread
import os
import sys

# The observer may replace this function.
set_trace = sys.settrace
if "GYRE_REPORTS" in os.environ:
    from _gyre_observer import start

    start(os.environ["GYRE_REPORTS"])
elif "GYRE_PROBE" in os.environ:
    from _gyre_probe.protocol import watch

    # The module threading doesn't list this thread, so a node that joins all can end.
    _thread.start_new_thread(watch, (os.environ["GYRE_PROBE"],))
if "GYRE_PAUSES" in os.environ and (3, 8) <= sys.version_info:
    from _gyre_pauses import await_threads

    await_threads(set_trace)
sys.path.remove(os.path.dirname(__file__))
this = sys.modules.pop("sitecustomize")
try:
    import sitecustomize  # noqa: F401
except ImportError as error:
    sys.modules["sitecustomize"] = this
    if error.name != "sitecustomize":
        raise
