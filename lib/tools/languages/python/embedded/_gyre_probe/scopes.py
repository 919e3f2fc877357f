"""Names the scopes of variables, and tells the user's files from libraries."""

from __future__ import annotations

import ast
import functools
import os
import re
import sys
import types
from typing import NamedTuple, Tuple

from .objects import Namespace, class_field, loaded

# The origins of a file, from the nearest to the user to the farthest.
OWN, DEPENDENCY, STANDARD = range(3)

PROBE_FOLDER = os.path.dirname(os.path.dirname(__file__))
COMPILED_FOLDERS = [path for path in sys.path if path.endswith(("lib-dynload", "DLLs"))]
# The probe counts as a part of the standard library, so a walk skips its globals.
STANDARD_FOLDERS = [
    os.path.normcase(os.path.join(folder, ""))
    for folder in [os.path.dirname(ast.__file__), *COMPILED_FOLDERS, PROBE_FOLDER]
]


class Scope(NamedTuple):
    kind: str  # "module", "class" or "function"
    file: str
    name: str
    line: int | None = None  # Only a function has a line.


# An attribute has the scopes of a class and its bases. Other variables have one scope.
Scopes = Tuple[Scope, ...]


def dependency_of(file: str) -> str:
    match = re.search(r"(?:site|dist)-packages[/\\](\w+)", file)
    return match[1] if match else ""


@functools.lru_cache(maxsize=None)
def origin_of(file: str) -> int:
    if dependency_of(file):
        return DEPENDENCY
    if not file or os.path.normcase(file).startswith(("<frozen", *STANDARD_FOLDERS)):
        return STANDARD
    return OWN


def module_scope(namespace: Namespace) -> Scope:
    name, file = namespace.get("__name__"), namespace.get("__file__")
    if type(name) is not str:
        name = ""
    if type(file) is not str:
        file = "<string>" if name == "__main__" else ""
    return Scope("module", file, name)


def function_scope(code: types.CodeType) -> Scope:
    return Scope("function", code.co_filename, code.co_name, code.co_firstlineno)


def class_scope(cls: type) -> Scope:
    name = class_field(cls, "__dict__").get("__module__")
    module = module_scope(loaded(name) if type(name) is str else {})
    return Scope("class", module.file, class_field(cls, "__name__"))
