"""Watches the callbacks of the exercise's method async_rpc, without replacing any.

../../callbacks.ts describes the record. The other files are loaded only when the
program defines that method.
"""

from __future__ import annotations

import builtins
import os
import sys

from _gyre_files import is_own
from _gyre_isolation.threads import wrap_new_threads

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    Function = Callable[..., Any]

# The program may change its environment before it defines a class.
RECORD = os.environ["GYRE_CALLBACKS"]
FUNCTION_TYPE = type(is_own)
# The flags of a function with *args, and of one with **keywords.
TAKES_ARGS, TAKES_KEYWORDS = 0x04, 0x08
HAS_MONITORING = sys.version_info >= (3, 12)

# Prepares the function of a new thread, once the watch has begun.
prepare_thread: Callable[[Function], Function] | None = None
has_unprepared_thread = False


def await_classes() -> None:
    build_class = builtins.__build_class__

    def build_and_watch(*args: Any, **keywords: Any) -> Any:
        built = build_class(*args, **keywords)
        if issubclass(type(built), type) and is_like_exercise(built):
            from .methods import watch_class

            watch_class(built)
        return built

    builtins.__build_class__ = build_and_watch
    if not HAS_MONITORING:
        wrap_new_threads(on_new_thread)


def on_new_thread(function: Function) -> Function:
    global has_unprepared_thread
    if prepare_thread:
        return prepare_thread(function)
    has_unprepared_thread = True
    return function


def is_like_exercise(owner: type) -> bool:
    """With another parameter, such as on_timeout, the callback may have another job."""
    method = find_own_method(owner, "async_rpc")
    if method is None:
        return False
    code = method.__code__
    parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
    has_same_shape = len(parameters) == 4 and parameters[-1] == "callback"
    return has_same_shape and not code.co_flags & (TAKES_ARGS | TAKES_KEYWORDS)


def find_own_method(owner: type, name: str) -> Any:
    """Returns a plain method from the user's code, or None."""
    method: Any = vars(owner).get(name)
    is_plain = type(method) is FUNCTION_TYPE
    return method if is_plain and is_own(method.__code__.co_filename) else None
