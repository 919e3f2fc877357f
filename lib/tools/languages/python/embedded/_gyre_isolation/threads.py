"""Starts Gyre's own threads, and intercepts the start of the program's."""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
import _thread
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    Function = Callable[..., Any]


def start_hidden_thread(function: Function, *args: Any) -> None:
    """Starts a thread that the program can't notice.

    The module threading doesn't list it, so a node that joins all threads can end. It
    blocks all signals, because a program that uses sigwait would otherwise die of one.
    """
    if not hasattr(_signal, "pthread_sigmask"):
        _thread.start_new_thread(function, args)
        return
    blocked = _signal.pthread_sigmask(_signal.SIG_BLOCK, _signal.valid_signals())
    try:
        _thread.start_new_thread(function, args)
    finally:
        _signal.pthread_sigmask(_signal.SIG_SETMASK, blocked)


def wrap_new_threads(wrap: Callable[[Function], Function]) -> None:
    """Makes each new thread run the result of `wrap`, which its parent calls."""

    def intercept(start_thread: Function) -> Function:
        def start(function: Function, *args: Any, **options: Any) -> Any:
            return start_thread(wrap(function), *args, **options)

        return start

    # If the module threading is loaded already, it has copied the functions.
    threading = sys.modules.get("threading")
    for name in ("start_new_thread", "start_joinable_thread"):
        if hasattr(_thread, name):
            start = intercept(getattr(_thread, name))
            setattr(_thread, name, start)
            if hasattr(threading, f"_{name}"):
                setattr(threading, f"_{name}", start)
