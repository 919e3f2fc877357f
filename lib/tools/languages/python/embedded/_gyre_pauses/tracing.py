"""Finds the switch points in Python 3.8 to 3.11, by tracing each instruction."""

from __future__ import annotations

import atexit
import sys
from functools import partial

from _gyre_files import is_own
from _gyre_isolation.originals import gettrace, settrace
from _gyre_isolation.signals import handles_recurring_signal
from _gyre_isolation.variables import can_trace, keep_variables

from . import unchanged
from .pauses import (
    IS_ASYNC,
    begin,
    count_point,
    is_active,
    leave_out,
    reach,
    reach_start,
)
from .switch_points import (
    IF_CALLED_C,
    IF_JUMPED_BACK,
    find_switch_points,
    is_guarded,
)

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any, Callable

    from . import Function


def start() -> Callable[[Function], Function]:
    """Returns the function that prepares each new thread."""
    # In 3.11, a traced thread spins at a function's start until the main thread has
    # handled a pending signal. In virtual time, that never happens.
    if sys.version_info >= (3, 11) and handles_recurring_signal():
        return unchanged
    begin()
    share_tracing()
    atexit.register(stop)
    return trace_threads


def stop() -> None:
    """Finalizers may still run when Python has cleared the variables of this module."""
    current = gettrace()
    if isinstance(current, PausingTrace):
        settrace(current.tracer.other)


def share_tracing() -> None:
    """A thread has only one trace function. So the program's goes behind Gyre's."""
    set_their_trace = sys.settrace  # The observer may have replaced it.

    def set_trace(function: Any) -> None:
        current = gettrace()
        set_their_trace(function)
        if isinstance(current, PausingTrace):
            current.tracer.other = function
            settrace(current)

    def get_trace() -> Any:
        current = gettrace()
        return current.tracer.other if isinstance(current, PausingTrace) else current

    sys.settrace, sys.gettrace = set_trace, get_trace


def trace_threads(function: Function) -> Function:
    """Traces this thread, and returns a function for a new one that traces itself."""

    def run(*args: Any, **keywords: Any) -> Any:
        Tracer().start()
        return function(*args, **keywords)

    if not is_active():
        return function
    if not isinstance(gettrace(), PausingTrace):
        Tracer().start()
    return run


class PausingTrace(partial):  # type: ignore[type-arg]
    """The trace function of a Tracer."""

    tracer: Tracer


class Tracer:
    """Traces one thread. Another tracer, such as the observer's, keeps working."""

    def __init__(self) -> None:
        self.other: Any = gettrace()
        self.has_run_python = False

    def start(self) -> None:
        frame: FrameType | None = sys._getframe()
        while frame:
            frame.f_trace = self.follow(frame, frame.f_trace)
            frame = frame.f_back
        trace = PausingTrace(keep_variables(self.on_call))
        trace.tracer = self
        settrace(trace)

    def leave(self, frame: FrameType | None) -> None:
        settrace(self.other)
        # Before 3.10, only tracing updates the line of a frame that has a tracer.
        while frame and self.other is None:
            frame.f_trace = None
            frame = frame.f_back

    def on_call(self, frame: FrameType, event: str, argument: Any) -> Any:
        other = self.other and self.other(frame, event, argument)
        if not count_point():
            self.leave(frame)
            return other
        code = frame.f_code
        # Python doesn't switch when a coroutine goes on after an await.
        if not code.co_flags & IS_ASYNC and not is_guarded(code, 0):
            reach_start(frame)
        self.has_run_python = True
        return self.follow(frame, other)

    def follow(self, frame: FrameType, other: Any) -> Any:
        """Returns the tracer for the events in one frame."""
        code = frame.f_code
        if not is_own(code.co_filename):
            return other
        if not can_trace(code):
            leave_out("locals")
            return other
        points = find_switch_points(code)
        previous = -1

        @keep_variables
        def on_event(frame: FrameType, event: str, argument: Any) -> Any:
            nonlocal previous, other
            if event != "opcode":
                if other and self.other:
                    other = other(frame, event, argument) or other
                if event in ("exception", "return"):
                    previous, self.has_run_python = -1, True
                return on_event
            offset = frame.f_lasti
            if not is_active():
                frame.f_trace_opcodes = False
            elif previous in points and self.holds(points[previous], previous, offset):
                if not is_guarded(code, offset) and count_point():
                    reach(code, frame.f_lineno)
            previous, self.has_run_python = offset, False
            return on_event

        frame.f_trace_opcodes = True
        frame.f_trace_lines = other is not None
        return on_event

    def holds(self, condition: str, previous: int, offset: int) -> bool:
        if condition == IF_JUMPED_BACK:
            return offset <= previous
        return condition != IF_CALLED_C or not self.has_run_python
