"""Reports the starts and ends of chosen functions, in Python 3.8 to 3.11.

Each thread gets a profile function, which leaves the trace function to the pauses and
the observer. A profiler of the program simply replaces it. Nothing is checked then.
"""

from __future__ import annotations

import atexit
import sys
from _functools import partial  # type: ignore[import-not-found]
from _signal import signal  # type: ignore[import-not-found]
from _weakref import ref

import _gyre_callbacks
from _gyre_files import is_own
from _gyre_isolation.originals import getprofile, gettrace, setprofile, settrace
from _gyre_isolation.signals import handles_recurring_signal
from _gyre_isolation.variables import can_trace, keep_variables, renew_variables

from .record import discard_record

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Callable

    from . import Function
    from .scans import Scans

RETURN_VALUE = 83
# In 3.11, this instruction starts a function's body. It has no argument there.
FIRST_RESUME = bytes([151, 0])

# These have the id of a code object as their key, because similar ones compare equal.
on_starts: dict[int, Function] = {}
reapers: dict[int, Scans] = {}
# Only Python holds a thread's profile function, so a replaced one is gone at once.
profiles: dict[object, Callable[[], Profile | None]] = {}
is_stopped = False


class Profile(partial):  # type: ignore[misc]
    """The profile function of one thread."""


def start() -> None:
    _gyre_callbacks.prepare_thread = with_profile
    if _gyre_callbacks.has_unprepared_thread or handles_recurring_signal():
        stop()
    sys.getprofile = get_their_profile
    profile_thread()
    # Finalizers may still run when Python has cleared the variables of this module.
    atexit.register(stop)


def stop() -> None:
    """Each thread removes its profile function at its next event."""
    global is_stopped
    is_stopped = True


def has_seen_all() -> bool:
    return not is_stopped and all(one() for one in list(profiles.values()))


def get_their_profile() -> Any:
    current = getprofile()
    return None if type(current) is Profile else current


def profile_thread() -> object:
    """Returns the thread's key in `profiles`."""
    key, profile = object(), Profile(on_event)
    profiles[key] = ref(profile)
    if not is_stopped and getprofile() is None:
        setprofile(profile)
    return key


def with_profile(function: Function) -> Function:
    def run(*args: Any, **keywords: Any) -> Any:
        key = profile_thread()
        try:
            return function(*args, **keywords)
        finally:
            if profiles[key]():
                del profiles[key]

    return function if is_stopped else run


def watch_starts(code: CodeType, handler: Callable[[FrameType], None]) -> None:
    on_starts[id(code)] = renew_variables(lambda frame, _, __: handler(frame))


def watch_scans(code: CodeType, scans: Scans) -> None:
    reapers[id(code)] = scans


@keep_variables
def on_event(frame: FrameType, event: str, argument: Any) -> None:
    if event == "call":
        code = frame.f_code
        if not can_trace(code) and is_own(code.co_filename):
            stop()
        elif id(code) in reapers:
            start_scan(frame, reapers[id(code)])
        elif id(code) in on_starts and is_at_start(frame):
            return on_starts[id(code)](frame, event, argument)  # type: ignore
    elif event == "return":
        if id(frame.f_code) in reapers:
            end_scan(frame, reapers[id(frame.f_code)], argument)
        # Before 3.11, closing a new coroutine or generator looks like its start.
        elif frame.f_lasti < 0 and id(frame.f_code) in on_starts:
            discard_record()
    # In 3.11, a profiled thread spins until the main thread has handled a signal.
    elif argument is signal and handles_recurring_signal():
        stop()
    if is_stopped:
        setprofile(None)


def is_at_start(frame: FrameType) -> bool:
    """A coroutine or a generator has a "call" event each time that it goes on."""
    offset = frame.f_lasti
    if sys.version_info < (3, 11):
        return offset < 0
    return frame.f_code.co_code[offset : offset + 2] == FIRST_RESUME


def start_scan(frame: FrameType, scans: Scans) -> None:
    """Only a trace function gets exceptions. Any other tracer keeps working."""
    other: Any = frame.f_trace

    @keep_variables
    def trace(frame: FrameType, event: str, argument: Any) -> Any:
        nonlocal other
        if event == "exception":
            scans.on_error(argument[1], argument[2])
        if other:
            other = other(frame, event, argument) or other
        return frame.f_trace

    scans.on_start(frame)
    frame.f_trace = trace
    if gettrace() is None:
        settrace(trace_nothing)


def end_scan(frame: FrameType, scans: Scans, result: Any) -> None:
    if frame.f_code.co_code[frame.f_lasti] == RETURN_VALUE:
        scans.on_return(frame, result)
    else:
        scans.on_unwind(frame)
    if gettrace() is trace_nothing and not scans.is_running():
        settrace(None)


@keep_variables
def trace_nothing(frame: FrameType, event: str, argument: Any) -> None:
    """A frame's trace function works only while its thread has one."""
