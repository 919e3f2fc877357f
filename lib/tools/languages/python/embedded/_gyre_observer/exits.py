"""Finds the calls with which the program has ended itself."""

from __future__ import annotations

import sys

from _gyre_files import is_own
from _gyre_isolation.originals import get_ident

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType, TracebackType

    from . import Stack

# In any other thread, SystemExit ends only that thread.
MAIN_THREAD = get_ident()

stack: Stack = ()
# The frame of the main script, if a SystemExit has reached it. It may still catch that.
script: FrameType | None = None


def note_call(calls: Stack) -> None:
    """Notes a call of os._exit."""
    global stack, script
    stack, script = calls, None


def note_exception(frame: FrameType, traceback: TracebackType | None) -> None:
    """Notes that a SystemExit has reached a frame."""
    global stack, script
    if is_main_module(frame) and get_ident() == MAIN_THREAD:
        stack, script = stack_of_traceback(traceback), frame


def is_main_module(frame: FrameType) -> bool:
    is_module = frame.f_code.co_name == "<module>"
    return is_module and frame.f_globals.get("__name__") == "__main__"


def stack_of_traceback(traceback: TracebackType | None) -> Stack:
    calls = []
    while traceback:
        code = traceback.tb_frame.f_code
        if is_own(code.co_filename):
            calls.append((code.co_filename, traceback.tb_lineno, code.co_name))
        traceback = traceback.tb_next
    return tuple(reversed(calls))


def exit_stack() -> Stack:
    """Returns nothing if the script has caught its SystemExit."""
    if script is None:
        return stack
    from opcode import opname

    has_returned = opname[script.f_code.co_code[script.f_lasti]].startswith("RETURN_")
    has_failed = hasattr(sys, "last_value")
    return () if has_returned or has_failed else stack
