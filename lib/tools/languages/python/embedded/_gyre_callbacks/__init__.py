"""Watches the callbacks of the exercise's method async_rpc.

../../callbacks.ts describes the record. The other files are loaded only when the
program defines that method.
"""

from __future__ import annotations

import builtins
import os

from _gyre_files import is_own

# The folder of Gyre's modules is soon removed from Python's path.
from _gyre_isolation import originals  # noqa: F401

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The program may change its environment before it defines a class.
RECORD = os.environ["GYRE_CALLBACKS"]
FUNCTION_TYPE = type(is_own)
# The flags of a function with *args or **keywords.
TAKES_ANY = 0x04 | 0x08


def await_classes() -> None:
    build_class = builtins.__build_class__

    def build_and_watch(*args: Any, **keywords: Any) -> Any:
        built = build_class(*args, **keywords)
        if issubclass(type(built), type) and is_like_exercise(built):
            from .methods import watch_class

            watch_class(built)
        return built

    builtins.__build_class__ = build_and_watch


def is_like_exercise(owner: type) -> bool:
    """With another parameter, such as on_timeout, the callback may have another job."""
    method = find_own_method(owner, "async_rpc")
    if method is None:
        return False
    code = method.__code__
    parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
    has_same_shape = len(parameters) == 4 and parameters[-1] == "callback"
    # A weak reference would not keep a callback's stand-in alive, or would bypass it.
    may_refer_weakly = any("weak" in name.lower() for name in method.__globals__)
    return has_same_shape and not code.co_flags & TAKES_ANY and not may_refer_weakly


def find_own_method(owner: type, name: str) -> Any:
    """Returns a plain method from the user's code, or None."""
    method: Any = vars(owner).get(name)
    is_plain = type(method) is FUNCTION_TYPE
    return method if is_plain and is_own(method.__code__.co_filename) else None
