"""Finds the switch points in Python 3.12 and later, which has an event for each."""

from __future__ import annotations

import atexit
import sys

from _gyre_files import is_own

from . import unchanged
from .pauses import begin, count_point, reach, reach_start

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Callable

    from . import Function

monitoring: Any = vars(sys)["monitoring"]
EVENTS = monitoring.events
# Python reserves the other ids for debuggers, coverage, profilers and optimizers.
TOOL = 4
# The flag of a class that is written in Python.
HEAP_TYPE = 1 << 9
# Python has special instructions for these calls, which never switch threads.
NEVER_SWITCH = {id(call) for call in (len, isinstance, type, list.append)}

# The user's code and the lines of its offsets, by id, because hashing code is slow.
watched: dict[int, tuple[CodeType, dict[int, int | None]]] = {}


def start() -> Callable[[Function], Function]:
    """Monitors all present and future threads, so a new one needs no preparation."""
    monitoring.use_tool_id(TOOL, "gyre")
    begin()
    for event, callback in (
        (EVENTS.PY_START, on_start),
        (EVENTS.JUMP, on_jump),
        (EVENTS.C_RETURN, on_return_from_c),
    ):
        monitoring.register_callback(TOOL, event, callback)
        # Finalizers may still run when Python has cleared the variables of this module.
        atexit.register(monitoring.register_callback, TOOL, event, None)
    monitoring.set_events(TOOL, EVENTS.PY_START)
    frame: FrameType | None = sys._getframe()
    while frame:
        watch(frame.f_code)
        frame = frame.f_back
    return unchanged


def watch(code: CodeType) -> None:
    if is_own(code.co_filename) and id(code) not in watched:
        watched[id(code)] = (code, {})
        monitoring.set_local_events(TOOL, code, EVENTS.JUMP | EVENTS.CALL)


def on_start(code: CodeType, offset: int) -> Any:
    if not count_point():
        return monitoring.DISABLE
    watch(code)
    reach_start(sys._getframe(1))
    return None


def on_jump(code: CodeType, offset: int, target: int) -> Any:
    if target > offset or not count_point():
        return monitoring.DISABLE
    reach(code, line_at(code, target))
    return None


def on_return_from_c(code: CodeType, offset: int, callee: Any, argument: Any) -> None:
    if count_point() and may_switch_after(callee):
        reach(code, line_at(code, offset))


def may_switch_after(callee: Any) -> bool:
    # Since 3.13, Python calls the __init__ of a class like any function.
    is_python_class = issubclass(type(callee), type) and callee.__flags__ & HEAP_TYPE
    return not is_python_class and id(callee) not in NEVER_SWITCH


def line_at(code: Any, offset: int) -> int | None:
    _, known = watched[id(code)]
    if offset not in known:
        lines = (line for start, end, line in code.co_lines() if start <= offset < end)
        known[offset] = next(lines, None)
    return known[offset]
