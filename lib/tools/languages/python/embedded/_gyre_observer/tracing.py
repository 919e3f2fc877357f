"""Gets the line events and exits in Python 3.8 to 3.11, through trace functions."""

from __future__ import annotations

import atexit
import os
import sys
from _functools import partial  # type: ignore[import-not-found]
from _weakref import ref

from _gyre_files import is_own
from _gyre_isolation.originals import gettrace, settrace
from _gyre_isolation.threads import wrap_new_threads
from _gyre_isolation.variables import can_trace, keep_variables

from . import counters
from .counters import add_event, counters_of, lose_sight
from .exits import note_exception

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Callable

# Even a call of hot code is slow, so tracing ends after this many. In real time it
# goes on, because only line events show an endless loop there.
hot_calls_left = float("inf") if os.environ["GYRE_REAL_TIME"] == "1" else 100_000
# The trace function for each code object, by its id. Hot code has none.
line_traces: dict[int, Any] = {}


class ThreadTrace(partial):  # type: ignore[misc]
    """Notices its removal, by a tracer in C or after a RecursionError."""

    is_needed = True

    def __del__(self, lose_sight: Callable[[], None] = lose_sight) -> None:
        if self.is_needed:
            lose_sight()


def start() -> None:
    wrap_new_threads(with_trace)
    settrace(ThreadTrace(trace_call))
    sys.gettrace = get_their_trace
    # Finalizers may still run when Python has cleared the variables of this module.
    atexit.register(stop)


def get_their_trace() -> Any:
    """Some programs act differently if they find a tracer, as under a debugger."""
    trace = gettrace()
    return None if isinstance(trace, ThreadTrace) else trace


def stop() -> None:
    if isinstance(gettrace(), ThreadTrace):
        settrace(None)


def with_trace(function: Callable[..., Any]) -> Callable[..., Any]:
    def run(*args: Any, **keywords: Any) -> None:
        trace = ThreadTrace(trace_call)
        settrace(trace)
        installed = ref(trace)
        del trace
        try:
            function(*args, **keywords)
        finally:
            remaining = installed()
            if remaining:
                remaining.is_needed = False

    return run if counters.sees_all_lines else function


def resume_hot_lines() -> None:
    line_traces.clear()
    for innermost in sys._current_frames().values():
        frame: FrameType | None = innermost
        while frame:
            frame.f_trace_lines = True
            frame = frame.f_back


@keep_variables
def trace_call(frame: FrameType, event: str, argument: Any) -> Any:
    global hot_calls_left
    code = frame.f_code
    if not is_own(code.co_filename):
        return None
    if id(code) not in line_traces:
        line_traces[id(code)] = create_line_trace(code)
    trace = line_traces.get(id(code))
    if trace is None:
        hot_calls_left -= 1
        if hot_calls_left < 0:
            sys.settrace(None)  # This gives up the counts, and keeps Gyre's pauses.
    return trace


def create_line_trace(code: CodeType) -> Any:
    by_offset = counters_of(code)
    if not can_trace(code):
        counters.uncounted.add(id(code))
        return None

    @keep_variables
    def trace_line(frame: FrameType, event: str, argument: Any) -> Any:
        if event == "line" and not add_event(by_offset, frame.f_lasti):
            # A trace function can't leave out a single line.
            if counters.late_steps is None:
                counters.uncounted.add(id(code))
            line_traces[id(code)] = None
            frame.f_trace_lines = False
        elif event == "exception" and issubclass(argument[0], SystemExit):
            note_exception(frame, argument[2])
        return trace_line

    return trace_line
