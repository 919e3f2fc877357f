"""Reports the starts and ends of chosen functions, in Python 3.12 and later."""

from __future__ import annotations

import atexit
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Callable

    from .scans import Scans

monitoring: Any = vars(sys)["monitoring"]
EVENTS = monitoring.events
# The pauses have 4, and a program's own tool is likely to take 3. No optimizer uses 5.
TOOL = 5

# These have the id of a code object as their key, because similar ones compare equal.
on_starts: dict[int, Callable[[FrameType], None]] = {}
reapers: dict[int, Scans] = {}
has_tool = monitoring.get_tool(TOOL) is None


def start() -> None:
    if not has_tool:
        return
    monitoring.use_tool_id(TOOL, "gyre")
    for event, callback in (
        (EVENTS.PY_START, on_start),
        (EVENTS.PY_RETURN, on_return),
        (EVENTS.PY_UNWIND, on_unwind),
    ):
        monitoring.register_callback(TOOL, event, callback)
        # Finalizers may still run when Python has cleared the variables of this module.
        atexit.register(monitoring.register_callback, TOOL, event, None)
    # Python can't limit this event to some functions.
    monitoring.set_events(TOOL, EVENTS.PY_UNWIND)


def has_seen_all() -> bool:
    return bool(has_tool and monitoring.get_tool(TOOL) == "gyre")


def watch_starts(code: CodeType, handler: Callable[[FrameType], None]) -> None:
    on_starts[id(code)] = handler
    if has_seen_all():
        monitoring.set_local_events(TOOL, code, EVENTS.PY_START)


def watch_scans(code: CodeType, scans: Scans) -> None:
    on_starts[id(code)], reapers[id(code)] = scans.on_start, scans
    if has_seen_all():
        monitoring.set_local_events(TOOL, code, EVENTS.PY_START | EVENTS.PY_RETURN)


def on_start(code: CodeType, offset: int) -> None:
    on_starts[id(code)](sys._getframe(1))


def on_return(code: CodeType, offset: int, result: Any) -> None:
    reapers[id(code)].on_return(sys._getframe(1), result)


def on_unwind(code: CodeType, offset: int, error: BaseException) -> None:
    if id(code) in reapers:
        reapers[id(code)].on_error(error, error.__traceback__)
        reapers[id(code)].on_unwind(sys._getframe(1))
