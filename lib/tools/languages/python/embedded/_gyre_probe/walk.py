"""Counts the entries, bytes and callbacks that each variable holds."""

from __future__ import annotations

import types
from collections import Counter, defaultdict
from typing import Any

from .heap import Heap
from .layout import OBJECT_BYTES, Layout
from .objects import contents_of, is_a
from .owners import owners_of
from .roots import Roots
from .scopes import OWN, Scopes, origin_of
from .variables import FEW, Variable

CALL_BYTES = 200


class Total:
    entries = 0
    size = 0

    def add(self, entries: int, size: int) -> None:
        self.entries += entries
        self.size += size


class Walk:
    def __init__(self) -> None:
        self.heap = Heap()
        self.roots = Roots(self.heap)
        self.totals: dict[tuple[Scopes, str | None], Total] = defaultdict(Total)
        # The functions and futures in the tables and records of each of the user's
        # variables.
        self.callbacks: Counter[tuple[Scopes, str | None, str]] = Counter()
        for scopes, calls in self.roots.calls.items():
            self.totals[scopes, None].add(calls, calls * CALL_BYTES)
        for variable in owners_of(self.heap, self.roots.variables):
            self.count(variable)

    def count(self, variable: Variable) -> None:
        """Walks from the value of a variable, level by level."""
        _, scopes, name, value = variable
        level, size = [(value, self.heap.layout_of(value))], 0
        # The lengths of the containers on each level, and the number of instances of
        # each class.
        lengths: list[list[int]] = []
        instances: Counter[Layout] = Counter()
        is_own = name and origin_of(scopes[0].file) == OWN
        while level:
            contents, here = [], []
            for thing, layout in level:
                if layout.is_number:
                    size += layout.size(thing)
                    continue
                if layout.length:
                    length = layout.length_of(thing)
                    size += OBJECT_BYTES + length * layout.entry_bytes
                    if not layout.is_text or thing is value:
                        here.append(length)
                else:
                    size += max(OBJECT_BYTES, layout.size(thing))
                    instances[layout] += 1
                if layout.cls is not str:
                    inside = contents_of(thing)
                    contents += inside
                    if is_own:
                        self.count_callbacks(variable, layout, inside)
            if here:
                lengths.append(here)
            level = self.heap.take(contents)
        entries = entries_in(lengths, instances) if name else 0
        self.totals[scopes, name].add(entries, size)

    def count_callbacks(
        self, variable: Variable, holder: Layout, contents: list[Any]
    ) -> None:
        """Counts the functions and futures in a table, or in a record of the user's."""
        if holder.length or origin_of(holder.scopes[0].file) == OWN:
            for thing in contents:
                unit = self.heap.layout_of(thing).unit
                if unit and (holder.length or self.is_of_one_call(thing)):
                    self.callbacks[variable.scopes, variable.name, unit] += 1

    def is_of_one_call(self, field: Any) -> bool:
        """Tells a record's own closure or future from a method or shared function."""
        if id(field) in self.heap.seen:
            return False
        if type(field) is types.FunctionType:
            return bool(field.__closure__)
        return not is_a(field, types.MethodType)


def entries_in(lengths: list[list[int]], instances: Counter[Layout]) -> int:
    """Chooses the number that a user would call the entries of a variable."""
    for level in lengths:
        # This is the table itself, the one inside a Queue, or one for each peer.
        if max(level) > FEW:
            return sum(level)
    links = [
        count
        for layout, count in instances.items()
        if layout.has_variables or layout.cls is types.FunctionType
    ]
    if max(links, default=0) > FEW:
        return max(links)
    return sum(lengths[0]) if lengths else 0
