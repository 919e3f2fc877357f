"""Keeps a trace function from changing the program's variables.

Before 3.11, CPython copies a frame's variables into a dictionary before each call of a
trace function, and writes them back afterwards (python/cpython#74929). If another
thread or a signal handler assigns a variable of a closure in between, that is undone.
3.11 does that only if the trace function reads f_locals.
"""

from __future__ import annotations

import sys
from _functools import partial  # type: ignore[import-not-found]

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Callable

    Trace = Callable[[FrameType, str, Any], Any]

WRITES_BACK = sys.implementation.name == "cpython" and sys.version_info < (3, 11)
# The flag of code whose variables are not kept in a dictionary.
IS_FUNCTION = 0x1


class CallAtRelease(partial):  # type: ignore[misc]
    """Calls a built-in function when the last reference ends, without any bytecode."""

    __del__ = partial.__call__


def keep_variables(trace: Trace) -> Trace:
    """Protects a trace function that doesn't read f_locals."""
    return renew_variables(trace) if WRITES_BACK else trace


def renew_variables(trace: Trace) -> Trace:
    """Returns a trace function that renews the copy just before it is written back.

    Reading f_locals renews it. But Python could switch threads between that instruction
    and the return, so the read happens while the returning call releases its variables.
    """

    def trace_and_renew(frame: FrameType, event: str, argument: Any) -> Any:
        code = frame.f_code
        if not code.co_freevars and not code.co_cellvars:
            return trace(frame, event, argument)
        renew = CallAtRelease(getattr, frame, "f_locals")
        try:
            return trace(frame, event, argument)
        except BaseException:
            renew()  # The traceback of a signal handler's error delays the release.
            raise

    return trace_and_renew


def can_trace(code: CodeType) -> bool:
    """locals() returns the copy itself, so tracing would change it during its use."""
    if not WRITES_BACK or not code.co_flags & IS_FUNCTION:
        return True
    return "locals" not in code.co_names and "vars" not in code.co_names
