"""Pauses threads where CPython can switch to another.

lib/tools/search/README.md has the rules. The other files are loaded only when the
program starts a thread, so a program without threads runs at full speed.
"""

from __future__ import annotations

import os
import sys

from _gyre_files import is_own
from _gyre_isolation import log, originals
from _gyre_isolation.threads import wrap_new_threads

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any, Callable

    Function = Callable[..., Any]

# The program may change its environment before it starts a thread.
PLAN_FILE = os.environ["GYRE_PAUSES"]

# Prepares the function of a new thread. The first thread sets it.
prepare: Callable[[Function], Function] | None = None


def await_threads() -> None:
    # A .pth file can load gevent even before Gyre's code.
    has_real_sleep = isinstance(originals.sleep, type(len))
    if sys.implementation.name == "cpython" and has_real_sleep:
        wrap_new_threads(with_pauses)


def with_pauses(function: Function) -> Function:
    global prepare
    if is_called_by_asyncio(sys._getframe()):
        return function
    if prepare is None:
        prepare = unchanged  # Another thread may get here during the imports.
        prepare = start_pauses()
    return prepare(function)


def start_pauses() -> Callable[[Function], Function]:
    """Without a report from here, a pass says that threads were not paused."""
    if not log.leads_to_gyre():
        return unchanged
    try:
        from _gyre_isolation.imports import StandardImports

        with StandardImports():
            if sys.version_info >= (3, 12):
                from .monitoring import start
            else:
                from .tracing import start
        return start()
    except Exception:
        return unchanged  # For example, the program may have no free descriptor.


def unchanged(function: Function) -> Function:
    return function


def is_called_by_asyncio(frame: FrameType | None) -> bool:
    """asyncio has threads of its own, which usually only wait for input."""
    while frame and not is_own(frame.f_code.co_filename):
        if frame.f_globals.get("__package__") == "asyncio":
            return True
        frame = frame.f_back
    return False
