"""Starts Gyre's parts inside a node, and then loads the user's own sitecustomize.

Python finds this file through PYTHONPATH, where it hides that of the user.
"""

import os
import sys

if "GYRE_REPORTS" in os.environ:
    import _gyre_observer

    _gyre_observer.start(os.environ["GYRE_REPORTS"])
elif "GYRE_PROBE" in os.environ:
    import _gyre_probe

    _gyre_probe.start(os.environ["GYRE_PROBE"])
if "GYRE_PAUSES" in os.environ and (3, 8) <= sys.version_info:
    import _gyre_pauses

    _gyre_pauses.await_threads()
if "GYRE_CALLBACKS" in os.environ and (3, 8) <= sys.version_info:
    import _gyre_callbacks

    _gyre_callbacks.await_classes()
sys.path.remove(os.path.dirname(__file__))
this = sys.modules.pop("sitecustomize")
try:
    import sitecustomize  # noqa: F401
except ImportError as error:
    sys.modules["sitecustomize"] = this
    if error.name != "sitecustomize":
        raise
