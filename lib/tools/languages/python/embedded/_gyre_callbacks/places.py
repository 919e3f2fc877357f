"""Describes lines of the user's code."""

from __future__ import annotations

from os.path import abspath

from _gyre_files import is_own

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType, TracebackType
    from typing import Any


def find_origin(traceback: TracebackType | None) -> dict[str, Any] | None:
    """Returns the user's innermost line that an exception has passed."""
    place = None
    while traceback:
        code = traceback.tb_frame.f_code
        if is_own(code.co_filename):
            place = place_of(code, traceback.tb_lineno)
        traceback = traceback.tb_next
    return place


def find_caller(frame: FrameType | None) -> dict[str, Any] | None:
    while frame and not is_own(frame.f_code.co_filename):
        frame = frame.f_back
    return place_of(frame.f_code, frame.f_lineno) if frame else None


def place_of(code: CodeType, line: int | None = None) -> dict[str, Any]:
    file = abspath(code.co_filename)
    return {"file": file, "line": line or code.co_firstlineno, "name": code.co_name}
