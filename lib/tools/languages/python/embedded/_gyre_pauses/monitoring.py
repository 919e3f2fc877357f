"""Finds the switch points in Python 3.12 and later, which has an event for each."""

from __future__ import annotations

import sys
from functools import lru_cache

from _gyre_files import is_own

from .pauses import begin, count_point, reach

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any

monitoring: Any = vars(sys)["monitoring"]
EVENTS = monitoring.events
# Python reserves the other ids for debuggers, coverage, profilers and optimizers.
TOOL = 4
# The flag of a class that is written in Python.
HEAP_TYPE = 1 << 9
# Python has special instructions for these calls, which never switch threads.
NEVER_SWITCH = (len, isinstance, type, list.append)

watched: set[CodeType] = set()


def monitor_threads() -> None:
    if monitoring.get_tool(TOOL) is not None:
        return
    begin()
    monitoring.use_tool_id(TOOL, "gyre")
    monitoring.register_callback(TOOL, EVENTS.PY_START, on_start)
    monitoring.register_callback(TOOL, EVENTS.JUMP, on_jump)
    monitoring.register_callback(TOOL, EVENTS.C_RETURN, on_return_from_c)
    monitoring.set_events(TOOL, EVENTS.PY_START)
    frame: FrameType | None = sys._getframe()
    while frame:
        watch(frame.f_code)
        frame = frame.f_back


def watch(code: CodeType) -> None:
    if is_own(code.co_filename) and code not in watched:
        watched.add(code)
        monitoring.set_local_events(TOOL, code, EVENTS.JUMP | EVENTS.CALL)


def on_start(code: CodeType, offset: int) -> Any:
    if not count_point():
        return monitoring.DISABLE
    watch(code)
    caller = sys._getframe(1).f_back
    if caller and is_own(caller.f_code.co_filename):
        reach(caller.f_code, caller.f_lineno)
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
    return not is_python_class and all(callee is not one for one in NEVER_SWITCH)


@lru_cache(maxsize=None)
def line_at(code: Any, offset: int) -> int | None:
    lines = (line for start, end, line in code.co_lines() if start <= offset < end)
    return next(lines, None)
