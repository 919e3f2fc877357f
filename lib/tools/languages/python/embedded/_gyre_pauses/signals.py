"""Recognizes signal handlers. During a pause, the next signal would reenter one."""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
from functools import partial
from types import CodeType, FrameType, FunctionType, MethodType


def is_in_signal_handler(frame: FrameType | None) -> bool:
    handlers = filter(callable, map(_signal.getsignal, range(1, _signal.NSIG)))
    ids = {id(code_of(handler)) for handler in handlers}
    while frame:
        if id(frame.f_code) in ids:
            return True
        frame = frame.f_back
    return False


def code_of(handler: object) -> CodeType | None:
    if isinstance(handler, partial):
        return code_of(handler.func)
    if isinstance(handler, MethodType):
        return code_of(handler.__func__)
    return handler.__code__ if isinstance(handler, FunctionType) else None
