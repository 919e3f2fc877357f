"""Finds the switch points in Python 3.8 to 3.11, by tracing each instruction."""

from __future__ import annotations

import sys

from _gyre_files import is_own

from .pauses import begin, count_point, is_active, reach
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

# The flags of a coroutine and of an asynchronous generator.
IS_ASYNC = 0x80 | 0x200

begin()


def trace_threads(
    function: Callable[..., Any], set_trace: Callable[[Any], None]
) -> Callable[..., Any]:
    """Traces this thread, and returns a function for a new one that traces itself."""

    def run(*args: Any, **keywords: Any) -> Any:
        Tracer(set_trace).start()
        return function(*args, **keywords)

    if not isinstance(getattr(sys.gettrace(), "__self__", None), Tracer):
        Tracer(set_trace).start()
    return run


class Tracer:
    """Traces one thread. An earlier tracer, such as the observer's, keeps working."""

    def __init__(self, set_trace: Callable[[Any], None]) -> None:
        self.set_trace = set_trace
        self.earlier: Any = sys.gettrace()
        self.has_run_python = False

    def start(self) -> None:
        frame: FrameType | None = sys._getframe()
        while frame:
            frame.f_trace = self.follow(frame, frame.f_trace)
            frame = frame.f_back
        self.set_trace(self.on_call)

    def on_call(self, frame: FrameType, event: str, argument: Any) -> Any:
        earlier = self.earlier and self.earlier(frame, event, argument)
        if not count_point():
            self.set_trace(self.earlier)
            return earlier
        code, caller = frame.f_code, frame.f_back
        # Python doesn't switch when a coroutine goes on after an await.
        if caller and is_own(caller.f_code.co_filename):
            if not code.co_flags & IS_ASYNC and not is_guarded(code, 0):
                reach(caller.f_code, caller.f_lineno)
        self.has_run_python = True
        return self.follow(frame, earlier)

    def follow(self, frame: FrameType, earlier: Any) -> Any:
        """Returns the tracer for the events in one frame."""
        code = frame.f_code
        if not is_own(code.co_filename):
            return earlier
        points = find_switch_points(code)
        previous = -1

        def on_event(frame: FrameType, event: str, argument: Any) -> Any:
            nonlocal previous, earlier
            if event != "opcode":
                earlier = earlier and earlier(frame, event, argument)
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
        frame.f_trace_lines = earlier is not None
        return on_event

    def holds(self, condition: str, previous: int, offset: int) -> bool:
        if condition == IF_JUMPED_BACK:
            return offset <= previous
        return condition != IF_CALLED_C or not self.has_run_python
