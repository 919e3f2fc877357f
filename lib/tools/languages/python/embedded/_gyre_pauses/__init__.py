"""Pauses threads where CPython can switch to another.

lib/tools/search/README.md has the rules. The other files are loaded only when the
program starts a thread, so a program without threads runs at full speed.
"""

from __future__ import annotations

import _thread
import sys

from _gyre_files import is_own

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any, Callable


def await_threads(set_trace: Callable[[Any], None]) -> None:
    """Replaces the functions that start threads. The module threading uses them."""
    if sys.implementation.name != "cpython":
        return
    threading = sys.modules.get("threading")
    for name in ("start_new_thread", "start_joinable_thread"):
        if hasattr(_thread, name):
            start = with_pauses(getattr(_thread, name), set_trace)
            setattr(_thread, name, start)
            if hasattr(threading, f"_{name}"):
                setattr(threading, f"_{name}", start)


def with_pauses(
    start_thread: Callable[..., Any], set_trace: Callable[[Any], None]
) -> Callable[..., Any]:
    def start(function: Callable[..., Any], *args: Any, **options: Any) -> Any:
        if is_called_by_asyncio(sys._getframe()):
            return start_thread(function, *args, **options)
        if sys.version_info >= (3, 12):
            from .monitoring import monitor_threads

            monitor_threads()
        else:
            from .tracing import trace_threads

            function = trace_threads(function, set_trace)
        return start_thread(function, *args, **options)

    return start


def is_called_by_asyncio(frame: FrameType | None) -> bool:
    """asyncio has threads of its own, which usually only wait for input."""
    while frame and not is_own(frame.f_code.co_filename):
        if frame.f_globals.get("__package__") == "asyncio":
            return True
        frame = frame.f_back
    return False
