"""Describes how to measure the instances of a class."""

from __future__ import annotations

import functools
import io
import types
from _queue import SimpleQueue
from collections import deque
from typing import Any, Callable

from .objects import Items, class_field, is_a
from .scopes import STANDARD, class_scope, origin_of

OBJECT_BYTES = 64
# The length of each container, and the bytes of one entry. Its real size would jump
# when it grows, and stay when its entries leave.
CONTAINERS: list[tuple[type, Callable[[Any], int], int]] = [
    (dict, dict.__len__, 40),
    (set, set.__len__, 40),
    (frozenset, frozenset.__len__, 40),
    (list, list.__len__, 8),
    (tuple, tuple.__len__, 8),
    (deque, deque.__len__, 8),
    (SimpleQueue, SimpleQueue.qsize, 8),
]
TEXTS: list[tuple[type, Callable[[Any], int], int]] = [
    (str, str.__len__, 1),
    (bytes, bytes.__len__, 1),
    (bytearray, bytearray.__len__, 1),
    (io.StringIO, io.StringIO.tell, 1),
]
NUMBERS = (int, float)
# The program's code never counts.
CODE = (
    type(None),
    types.ModuleType,
    types.CodeType,
    types.GetSetDescriptorType,
    types.MemberDescriptorType,
    types.MethodDescriptorType,
    types.WrapperDescriptorType,
)
# In a table, these and futures are never data.
FUNCTIONS = (types.FunctionType, types.MethodType, functools.partial)
# Many variables lead to an event loop or a logging handler, so their attributes are
# variables of their own.
SERVICES = {"AbstractEventLoop", "Handler"}


class Layout:
    """The facts about a class that a walk needs."""

    def __init__(self, cls: type) -> None:
        self.cls = cls
        # Some built-in classes have no __mro__ before this call.
        bases = type.mro(cls)
        self.namespaces = [class_field(base, "__dict__") for base in bases]
        self.scopes = tuple(map(class_scope, bases))
        standard_bases = {
            base.name for base in self.scopes if origin_of(base.file) == STANDARD
        }
        self.services = SERVICES & standard_bases
        self.has_variables = (
            bool(self.services) or origin_of(self.scopes[0].file) != STANDARD
        )
        self.unit: str | None = None
        if "Future" in standard_bases:
            self.unit = "future"
        elif issubclass(cls, FUNCTIONS):
            self.unit = "callback"
        self.is_code = issubclass(cls, (type, *CODE))
        self.is_number = cls is int or cls is float or cls is bool
        self.is_text = any(issubclass(cls, row[0]) for row in TEXTS)
        self.length: Callable[[Any], int] | None
        self.length, self.entry_bytes = next(
            (row[1:] for row in CONTAINERS + TEXTS if issubclass(cls, row[0])),
            (None, 0),
        )
        methods = [namespace.get("__sizeof__") for namespace in self.namespaces]
        self.size = next(
            method for method in methods if type(method) is types.MethodDescriptorType
        )

    def descriptors(self) -> Items:
        """Returns the built-in readers of an instance's slots and __dict__."""
        return [
            (name, descriptor)
            for namespace in self.namespaces
            for name, descriptor in namespace.copy().items()
            if (
                name == "__dict__" or "__slots__" in namespace and name != "__weakref__"
            )
            and is_a(
                descriptor, (types.MemberDescriptorType, types.GetSetDescriptorType)
            )
        ]

    def length_of(self, thing: object) -> int:
        try:
            return self.length(thing) if self.length else 0
        except ValueError:
            return 0  # A StringIO is closed.
