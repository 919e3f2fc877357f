"""Gets the line events and exits in Python 3.12 and later, through sys.monitoring."""

from __future__ import annotations

import atexit
import sys
from sys import _getframe

from _gyre_files import is_own

from .counters import add_event, counted, counters_of
from .exits import note_exception

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Any

monitoring: Any = vars(sys)["monitoring"]
EVENTS = monitoring.events
# Debuggers, coverage, profilers and Gyre's other parts have the other ids.
TOOL = 3


def start() -> None:
    monitoring.use_tool_id(TOOL, "gyre")
    monitoring.register_callback(TOOL, EVENTS.LINE, on_line)
    monitoring.register_callback(TOOL, EVENTS.RAISE, on_raise)
    monitoring.set_events(TOOL, EVENTS.LINE | EVENTS.RAISE)
    # Finalizers may still run when Python has cleared the variables of this module.
    atexit.register(monitoring.set_events, TOOL, 0)


def resume_hot_lines() -> None:
    monitoring.restart_events()


def on_line(code: CodeType, line: int) -> Any:
    known = counted.get(id(code))
    if known is None and not is_own(code.co_filename):
        return monitoring.DISABLE
    counters = known[1] if known else counters_of(code)
    return None if add_event(counters, _getframe(1).f_lasti) else monitoring.DISABLE


def on_raise(code: CodeType, offset: int, error: BaseException) -> None:
    if isinstance(error, SystemExit):
        note_exception(_getframe(1), error.__traceback__)
