"""Looks into objects without running any of the user's code."""

from __future__ import annotations

import gc
import sys
import types
from typing import Any, Dict, List, Tuple

Namespace = Dict[str, Any]
Items = List[Tuple[str, Any]]


def is_a(thing: object, classes: type | tuple[type, ...]) -> bool:
    return issubclass(type(thing), classes)


def class_field(cls: type, name: str) -> Any:
    return vars(type)[name].__get__(cls)


def namespace_of(module: object) -> Namespace:
    if not is_a(module, types.ModuleType):
        return {}
    namespace: Namespace = vars(types.ModuleType)["__dict__"].__get__(module)
    return namespace


def loaded(name: str) -> Namespace:
    """Returns the namespace of a module without importing it."""
    return namespace_of(sys.modules.get(name))


def named_items(namespace: Namespace) -> Items:
    """Leaves out special names such as __builtins__, unless they are methods."""
    return [
        (name, value)
        for name, value in namespace.copy().items()
        if type(name) is str
        and (name[-2:] != "__" or type(value) is types.FunctionType)
    ]


def contents_of(thing: Any) -> list[Any]:
    if is_a(thing, dict):  # The collector leaves out keys that are strings.
        return [*dict.keys(thing), *dict.values(thing)]
    return gc.get_referents(thing)
