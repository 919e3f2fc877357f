"""Turns the counters of line events into the number of times that statements started.

A statement has further events when it spans several lines, loops, or leaves a `with`.
So only the events at its first instruction count. The compiler may have copied that
instruction, as it does with the body of a `finally`.
"""

from __future__ import annotations

import ast
import dis
import linecache
import os
import sys
from types import CodeType
from typing import Any, Iterator, NamedTuple

from .counters import Counter, counted, shared_clock, uncounted

# These open a function or class, or have no instruction that runs once per start.
WITHOUT_COUNT = (
    ast.FunctionDef,
    ast.AsyncFunctionDef,
    ast.ClassDef,
    ast.While,
    ast.ExceptHandler,
    ast.Try,
    getattr(ast, "TryStar", ast.Try),
)
# These may have no instruction of their own, or other ones in each copy.
JUMPS = (ast.Pass, ast.Break, ast.Continue)
# The fields of a node that hold statements, or clauses with statements.
BLOCKS = ("body", "handlers", "cases", "orelse", "finalbody")


class Instruction(NamedTuple):
    offset: int
    line: int
    # All copies of an instruction have the same key.
    key: object


def count_lines() -> list[dict[str, Any]]:
    """Returns the counts of each of the user's files."""
    modules: dict[str, list[CodeType]] = {}
    for code, _ in list(counted.values()):
        if code.co_name == "<module>":
            modules.setdefault(os.path.abspath(code.co_filename), []).append(code)
    return [
        {"file": file, "lines": count_file(file, codes)}
        for file, codes in modules.items()
    ]


def count_file(file: str, modules: list[CodeType]) -> list[dict[str, Any]]:
    """A file has several modules if it was loaded several times."""
    try:
        statement_at = map_statements(ast.parse("".join(linecache.getlines(file))))
    except SyntaxError:
        return []
    starts: dict[int, list[Counter]] = {}
    unsure = set()
    for code in (code for module in modules for code in scopes_of(module)):
        _, counters = counted.get(id(code), (code, {}))
        for line, offsets in find_starts(code, statement_at).items():
            reached = [counters[offset] for offset in offsets if offset in counters]
            starts.setdefault(line, []).extend(reached)
            if id(code) in uncounted or any(one.is_hot for one in reached):
                unsure.add(line)
    return [add_up(line, starts[line]) for line in sorted(starts.keys() - unsure)]


def add_up(line: int, counters: list[Counter]) -> dict[str, Any]:
    entry: dict[str, Any] = {"line": line}
    entry["count"] = sum(one.total() for one in counters)
    if counters and shared_clock:
        entry["firstMs"] = min(one.first_ms for one in counters)
        entry["lastMs"] = max(one.last_ms for one in counters)
    return entry


def scopes_of(code: CodeType) -> Iterator[CodeType]:
    """Yields the code that has statements, which lambdas and comprehensions lack."""
    is_expression = code.co_name.startswith("<") or code.co_name == "__annotate__"
    # A finalizer may run inside the observer's callback, which has no events.
    if code.co_name == "<module>" or not (is_expression or code.co_name == "__del__"):
        yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from scopes_of(constant)


def map_statements(module: ast.Module) -> dict[int, int]:
    """Maps each line of a statement, without its blocks, to the statement's first."""
    statement_at: dict[int, int] = {}
    last_line = 0
    for node, is_copied in walk_statements(module, False):
        is_first_on_line = node.lineno > last_line
        last_line = max(last_line, end_of_head(node))
        if is_first_on_line and has_count(node, is_copied):
            lines = range(node.lineno, end_of_head(node) + 1)
            statement_at.update(dict.fromkeys(lines, node.lineno))
    return statement_at


def has_count(node: ast.stmt, is_copied: bool) -> bool:
    if isinstance(node, JUMPS):
        return sys.version_info >= (3, 10) and not is_copied
    if isinstance(node, ast.Return):
        return not is_copied
    # Python doesn't evaluate a constant such as a docstring, nor most annotations.
    if isinstance(node, ast.Expr):
        return not isinstance(node.value, ast.Constant)
    if isinstance(node, ast.AnnAssign):
        return node.value is not None
    return not isinstance(node, WITHOUT_COUNT)


def walk_statements(node: ast.AST, is_copied: bool) -> Iterator[tuple[Any, bool]]:
    """Yields the statements in order, each with whether it is inside a `finally`."""
    for block in BLOCKS:
        is_inside = is_copied or block == "finalbody"
        for child in getattr(node, block, ()):
            if hasattr(child, "lineno"):
                yield child, is_inside
            yield from walk_statements(child, is_inside)


def end_of_head(node: Any) -> int:
    """Returns the last line of a statement, without its blocks."""
    if not any(hasattr(node, block) for block in BLOCKS):
        return int(node.end_lineno)
    parts = [
        getattr(inner, "end_lineno", 0)
        for name, value in ast.iter_fields(node)
        if name not in BLOCKS
        for part in (value if isinstance(value, list) else [value])
        if isinstance(part, ast.AST)
        for inner in ast.walk(part)
    ]
    return int(max([node.lineno, *parts]))


def find_starts(code: CodeType, statement_at: dict[int, int]) -> dict[int, list[int]]:
    """Returns the offsets at which each statement starts, by its first line."""
    keys: dict[int, object] = {}
    starts: dict[int, list[int]] = {}
    for offset, line, key in list_instructions(code):
        statement = statement_at.get(line)
        if statement and keys.setdefault(statement, key) == key:
            starts.setdefault(statement, []).append(offset)
    return starts


def list_instructions(code: CodeType) -> Iterator[Instruction]:
    """Reads the bytes directly, because dis.get_instructions is slow."""
    data = code.co_code
    positions = list(code.co_positions()) if hasattr(code, "co_positions") else None
    line_starts = dict(dis.findlinestarts(code))
    line = start = 0
    for offset in range(0, len(data), 2):
        line = line_starts.get(offset, line)
        operation, argument = data[offset : offset + 2]
        # The event of an instruction with a long argument comes at its prefix.
        if operation == dis.EXTENDED_ARG:
            continue
        # Copies may have other targets, or variants such as LOAD_FAST_CHECK.
        family = dis.opname[operation].split("_")[:2]
        is_jump = operation in dis.hasjrel or operation in dis.hasjabs
        detail = positions[offset // 2] if positions else is_jump or argument
        yield Instruction(start, line, (line, family, detail))
        start = offset + 2
