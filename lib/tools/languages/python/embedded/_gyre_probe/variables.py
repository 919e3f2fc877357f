"""Finds the variables inside classes, functions and instances."""

from __future__ import annotations

import gc
import types
from _weakrefset import WeakSet
from enum import IntEnum
from typing import Any, Iterable, NamedTuple

from .heap import Heap
from .layout import CODE, NUMBERS, Layout
from .objects import Items, class_field, is_a, named_items
from .scopes import OWN, STANDARD, Scopes, class_scope, function_scope, origin_of

# A cluster has at most 25 nodes, so more entries or calls than this aren't one for each
# peer.
FEW = 32
# These hold no leak in the standard library, so a walk leaves them out.
CONSTANTS = (
    str,
    *NUMBERS,
    *CODE,
    types.FunctionType,
    types.BuiltinFunctionType,
    property,
    WeakSet,
)


class Rank(IntEnum):
    """A value with several names belongs to the lowest rank, which lives longest."""

    GLOBAL = 0
    ATTRIBUTE = 1
    IN_LIBRARY = 2
    LOCAL = 3
    PARAMETER = 4
    ALIAS = 5
    CALL = 6


class Variable(NamedTuple):
    rank: Rank
    scopes: Scopes
    name: str | None  # Without a name, the value counts for the calls of a function.
    value: Any


def variables_in(scopes: Scopes, rank: Rank, items: Items) -> list[Variable]:
    origin = origin_of(scopes[0].file)
    if origin == STANDARD:
        items = [
            (name, value)
            for name, value in items
            if not issubclass(type(value), CONSTANTS)
        ]
    if origin != OWN:
        rank = max(rank, Rank.IN_LIBRARY)
    return [Variable(rank, scopes, name, value) for name, value in items]


def all_variables(
    heap: Heap, roots: list[Variable], entries: Iterable[int] = ()
) -> list[Variable]:
    """Adds the variables inside the roots. Objects with ids in `entries` stay whole."""
    variables, opened = list(roots), set(entries)
    for variable in variables:  # The list grows during the loop.
        if id(variable.value) not in opened:
            opened.add(id(variable.value))
            variables += variables_inside(heap, variable.value)
    return variables


def variables_inside(heap: Heap, thing: Any) -> list[Variable]:
    if is_a(thing, type):
        items = named_items(class_field(thing, "__dict__"))
        return variables_in((class_scope(thing),), Rank.GLOBAL, items)
    if type(thing) is types.FunctionType:
        return variables_of_function(thing)
    return variables_of_instance(thing, heap.layout_of(thing))


def variables_of_function(function: types.FunctionType) -> list[Variable]:
    """Returns the default arguments, and the variables of the closure."""
    code, defaults = function.__code__, function.__defaults__ or ()
    items = [
        *zip(code.co_varnames[: code.co_argcount][::-1], defaults[::-1]),
        *(function.__kwdefaults__ or {}).items(),
    ]
    for name, cell in zip(code.co_freevars, function.__closure__ or ()):
        items += [(name, value) for value in gc.get_referents(cell)]
    is_link = any(
        type(value) is types.FunctionType
        and value.__code__ is code
        and value is not function
        for _, value in items
    )
    if is_link:
        return []
    return variables_in((function_scope(code),), Rank.LOCAL, named_items(dict(items)))


def variables_of_instance(thing: object, layout: Layout) -> list[Variable]:
    if not layout.has_variables or is_a(thing, tuple):
        return []
    items: Items = []
    for name, descriptor in layout.descriptors():
        try:
            value = descriptor.__get__(thing)
        except AttributeError:
            continue  # The slot is empty.
        if name == "__dict__":
            items += named_items(dict(dict.items(value)))
        else:
            items.append((name, value))
    # The links of a list or a tree are entries of the variable that holds the first
    # one.
    if any(type(value) is type(thing) and value is not thing for _, value in items):
        return []
    return variables_in(layout.scopes, Rank.ATTRIBUTE, items)
