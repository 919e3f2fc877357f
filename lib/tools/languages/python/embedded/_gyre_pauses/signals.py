"""Recognizes signal handlers. During a pause, the next signal would reenter one."""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
from functools import partial
from types import CodeType, FrameType, FunctionType, MethodType

# These signals come only when a node ends.
ENDING = ("SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT")


def handles_recurring_signal() -> bool:
    ending = {getattr(_signal, name, None) for name in ENDING}
    others = (one for one in range(1, _signal.NSIG) if one not in ending)
    return any(callable(_signal.getsignal(one)) for one in others)


def is_in_signal_handler(frame: FrameType | None) -> bool:
    handlers = {code_of(_signal.getsignal(one)) for one in range(1, _signal.NSIG)}
    while frame:
        if frame.f_code in handlers:
            return True
        frame = frame.f_back
    return False


def code_of(handler: object) -> CodeType | None:
    if isinstance(handler, partial):
        return code_of(handler.func)
    if isinstance(handler, MethodType):
        return code_of(handler.__func__)
    return handler.__code__ if isinstance(handler, FunctionType) else None
