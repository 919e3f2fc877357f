"""Decides which variable owns a value that has several names."""

from __future__ import annotations

import types
from collections import Counter, deque
from typing import Iterator

from .heap import Heap
from .layout import NUMBERS
from .objects import contents_of, is_a
from .scopes import OWN, origin_of
from .sources import Source, place_of
from .variables import Rank, Variable, all_variables

TABLES = (dict, list, set, deque)


def owners_of(heap: Heap, roots: list[Variable]) -> Iterator[Variable]:
    """Yields the owners. The caller must count each one before taking the next."""
    # A variable such as "queue" in "queue = queues[peer]" must not take an entry from
    # its table.
    not_in_libraries = [root for root in roots if root.rank != Rank.IN_LIBRARY]
    entries = entries_of_tables(heap, all_variables(heap, not_in_libraries))
    variables = [
        variable._replace(rank=Rank.ALIAS)
        if variable.rank < Rank.ALIAS
        and (id(variable.value) in entries or is_imported(variable))
        else variable
        for variable in all_variables(heap, roots, entries)
    ]
    variables.sort(
        key=lambda one: (
            one.rank,
            one.scopes[0].file,
            one.scopes[0].name,
            one.name or "",
        )
    )
    # Each variable first takes its own value, so that no other one reaches that through
    # a callback.
    owners = [
        variable
        for variable in variables
        if variable.rank < Rank.ALIAS and heap.take([variable.value])
    ]
    # Objects that the user's variables share with a library's count for the user's.
    yield from sorted(owners, key=lambda one: origin_of(one.scopes[0].file))
    for variable in variables:
        if variable.rank >= Rank.ALIAS and heap.take([variable.value]):
            yield variable


def entries_of_tables(heap: Heap, variables: list[Variable]) -> dict[int, object]:
    """Returns the objects in the user's tables and nested tables, by their ids."""
    entries: dict[int, object] = {}
    level = [
        variable.value
        for variable in variables
        if variable.rank != Rank.CALL and origin_of(variable.scopes[0].file) == OWN
    ]
    while level:
        found = [
            entry
            for table in level
            if is_a(table, TABLES) and id(table) not in heap.seen
            for entry in contents_of(table)
            if not issubclass(
                type(entry), (str, tuple, type, types.FunctionType, *NUMBERS)
            )
        ]
        level = list(
            {id(entry): entry for entry in found if id(entry) not in entries}.values()
        )
        entries.update(zip(map(id, level), level))
    # The only instance of its class is no entry. It may be the node, to which each
    # record refers.
    instances = Counter(map(heap.layout_of, entries.values()))
    return {
        key: entry
        for key, entry in entries.items()
        if is_a(entry, TABLES) or instances[heap.layout_of(entry)] > 1
    }


def is_imported(variable: Variable) -> bool:
    """Whether a global has no assignment in its file, whose source is known."""
    rank, scopes, name, _ = variable
    return (
        rank == Rank.GLOBAL
        and bool(Source(scopes[0].file).lines)
        and not place_of(scopes, name)[1]
    )
