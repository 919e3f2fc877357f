"""Writes the record: a file to which all nodes add lines of JSON."""

from __future__ import annotations

from os import O_APPEND, O_WRONLY, close, open, remove

from _gyre_isolation.imports import StandardImports
from _gyre_isolation.originals import write

from . import RECORD

with StandardImports():
    from json import JSONEncoder

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

encode = JSONEncoder().encode


def record(event: dict[str, Any]) -> None:
    """Opens the file each time, because the program may close any descriptor."""
    try:
        descriptor = open(RECORD, O_WRONLY | O_APPEND)
        try:
            write(descriptor, f"{encode(event)}\n".encode())
        finally:
            close(descriptor)
    except OSError:
        discard_record()


def discard_record() -> None:
    """A record that may lack a call would blame the node, so nothing is checked."""
    try:
        remove(RECORD)
    except OSError:
        pass  # It is gone already.
