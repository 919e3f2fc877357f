"""The probe for Python.

It traces nothing. For a report, it walks the heap from the variables of the program,
and counts each object for one of them.

The walk runs beside the node's threads. It copies each container in a single call into
C, which the global interpreter lock makes atomic. It calls only methods of built-in
types, as isinstance, len, getattr and the hash of a class can all run the user's code.
"""

from _gyre_isolation.imports import StandardImports
from _gyre_isolation.threads import start_hidden_thread


def start(requests: str) -> None:
    with StandardImports():
        from .protocol import watch
    start_hidden_thread(watch, requests)
