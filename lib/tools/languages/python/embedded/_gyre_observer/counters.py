"""Counts the line events in the user's code, by the instruction at which they occur.

Python has several events for one run of some lines. statements.py picks the right ones.
"""

from __future__ import annotations

import os
import sys
from itertools import count

from _gyre_isolation.originals import get_ident

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Sequence

# Counting slows a line down tenfold. So a counter is given up if it has reached a
# multiple of this number, at more than the following rate.
HOT_COUNT = 10_000
HOT_PER_MS = 5


def map_clock() -> Sequence[float] | None:
    """Returns the memory with Gyre's clock. Reading it doesn't change the run."""
    try:
        import mmap

        del sys.modules["mmap"]  # The user may have a module of that name.
        with open(
            os.path.join(os.environ["GYRE_REPORTS"], "..", "clock"), "rb"
        ) as file:
            memory = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        return memoryview(memory).cast("d")
    except (ImportError, OSError):
        return None


shared_clock = map_clock()
clock = shared_clock or [0.0]


class Counter:
    """The line events at one instruction."""

    __slots__ = ("events", "first_ms", "last_ms", "is_hot")

    def __init__(self) -> None:
        # Threads can't lose a step of this iterator, as they could with `+= 1`.
        self.events = count(1)
        self.first_ms = self.last_ms = clock[0]
        self.is_hot = False

    def total(self) -> int:
        """Only the iterator's text, such as "count(4)", shows it without a step."""
        return int(repr(self.events)[len("count(") : -1]) - 1


# The user's code that has run, with its counters by offset. The key is the id of the
# code, whose hash is slow and ignores its file.
counted: dict[int, tuple[CodeType, dict[int, Counter]]] = {}
# The ids of the code in which line events were left out.
uncounted: set[int] = set()
# Lines may run unseen in a forked process, a signal handler, or another tracer.
sees_all_lines = True
# After the end of the run, the thread of each line event is listed here instead.
late_steps: list[int] | None = None


def counters_of(code: CodeType) -> dict[int, Counter]:
    return counted.setdefault(id(code), (code, {}))[1]


def add_event(counters: dict[int, Counter], offset: int) -> bool:
    """Counts a line event. Returns whether further ones are wanted."""
    if late_steps is not None:
        late_steps.append(get_ident())
        return len(late_steps) < HOT_COUNT
    counter = counters.get(offset) or counters.setdefault(offset, Counter())
    counter.last_ms = now_ms = clock[0]
    events = next(counter.events)
    if events % HOT_COUNT == 0 and events > HOT_PER_MS * (now_ms - counter.first_ms):
        counter.is_hot = True
    return not counter.is_hot


def freeze() -> list[int]:
    """Ends the counts. Returns the list that gets the threads of later line events."""
    global late_steps
    if late_steps is None:
        late_steps = []
    return late_steps


def lose_sight() -> None:
    global sees_all_lines
    if late_steps is None:
        sees_all_lines = False
