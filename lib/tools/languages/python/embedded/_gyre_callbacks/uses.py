"""Finds out whether a function serves only as a callback, from the program's source.

Otherwise, a surplus call proves nothing: a program may pass its logger as a callback.
"""

from __future__ import annotations

import sys
from _ast import (
    AST,
    AsyncFunctionDef,
    Attribute,
    Call,
    FunctionDef,
    Lambda,
    Name,
    PyCF_ONLY_AST,
)
from io import FileIO

from _gyre_files import is_own

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Iterator

DEFINITIONS = (FunctionDef, AsyncFunctionDef)
# With these, a program can reach a function without writing its name.
LOOKUPS = ("getattr", "getmembers", "globals", "locals", "vars", "__dict__", "eval")


def is_only_callback(code: CodeType) -> bool:
    """Whether the source mentions a function once, as an argument of async_rpc."""
    try:
        tree = compile(read(code.co_filename), "", "exec", PyCF_ONLY_AST, True)
        mentions = find_mentions(code, list(walk(tree)))
    except Exception:  # The file may be gone, or may have changed.
        return False
    return len(mentions) == 1 and mentions[0] in list_callbacks(tree)


def find_mentions(code: CodeType, nodes: list[AST]) -> list[AST]:
    """Returns no mentions if the function may have some that it can't list."""
    name, line = code.co_name, code.co_firstlineno
    if name == "<lambda>":
        return [one for one in nodes if type(one) is Lambda and one.lineno == line]
    # The code of a decorated function starts before its line, so it isn't found.
    definition = next(
        (one for one in nodes if isinstance(one, DEFINITIONS) and one.lineno == line),
        None,
    )
    if definition is None or definition.name != name:
        return []
    parents = [
        one for one in nodes if isinstance(one, DEFINITIONS) and definition in one.body
    ]
    scope = list(walk(parents[0])) if parents else nodes
    if not parents and is_in_other_file(name, code.co_filename):
        return []
    return [one for one in scope if name_of(one) in (name, *LOOKUPS)]


def is_in_other_file(name: str, own_file: str) -> bool:
    # Reading an attribute in the usual way would load a lazy module.
    files = (
        object.__getattribute__(one, "__dict__").get("__file__")
        for one in list(sys.modules.values())
        if issubclass(type(one), type(sys))
    )
    others = (one for one in files if one and one != own_file and is_own(one))
    words = [one.encode() for one in (name, "getattr")]
    return any(word in text for text in map(read, others) for word in words)


def list_callbacks(tree: AST) -> list[AST]:
    """Returns the arguments of async_rpc, or the functions that partial binds."""
    arguments = [
        argument
        for call in walk(tree)
        if type(call) is Call and name_of(call.func) == "async_rpc"
        for argument in (*call.args, *(one.value for one in call.keywords))
    ]
    return [
        one.args[0]
        if type(one) is Call and name_of(one.func) == "partial" and one.args
        else one
        for one in arguments
    ]


def name_of(node: AST) -> str | None:
    if type(node) is Attribute:
        return node.attr
    return node.id if type(node) is Name else None


def walk(node: AST) -> Iterator[AST]:
    """Replaces ast.walk, because the import of that module would delay the node."""
    yield node
    for field in node._fields:
        value = getattr(node, field, None)
        for child in value if type(value) is list else [value]:
            if isinstance(child, AST):
                yield from walk(child)


def read(file: str) -> bytes:
    with FileIO(file) as stream:
        return stream.readall()
