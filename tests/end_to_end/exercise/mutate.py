"""Prints all mutants of a Python file as JSON. Each differs from it in one line.

Usage: mutate.py FILE [--more]
--more also changes integers, booleans, logical operators and jumps.
"""

import ast
import copy
import json
import sys
from pathlib import Path

STATEMENTS = (ast.Assign, ast.AugAssign, ast.Delete, ast.Expr, ast.Global, ast.Return)
COMPARISONS = [
    (ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.Eq),
    (ast.In, ast.NotIn),
    (ast.Is, ast.IsNot),
]
OPPOSITES = {ast.Add: ast.Sub, ast.Sub: ast.Add}


def changed(node, **fields):
    other = copy.copy(node)
    vars(other).update(fields)
    return ast.unparse(other)


def other_operators(operator):
    if operator is ast.Eq:
        return [ast.NotEq]
    if operator is ast.NotEq:
        return [ast.Eq]
    group = next(group for group in COMPARISONS if operator in group)
    return [other for other in group if other is not operator]


def replacements(node):
    """Yields the parts of a node that can be changed, each with its new text."""
    if isinstance(node, STATEMENTS):
        yield node, "pass"
    if isinstance(node, ast.If):
        yield node.test, "True"
    if isinstance(node, (ast.If, ast.While)):
        yield node.test, "False"
    if isinstance(node, ast.Compare):
        for operator in other_operators(type(node.ops[0])):
            yield node, changed(node, ops=[operator()])
    if isinstance(node, (ast.BinOp, ast.AugAssign)):
        yield node, changed(node, op=OPPOSITES[type(node.op)]())
    if isinstance(node, ast.Constant) and isinstance(node.value, float):
        for factor in (0.5, 4, 1000):
            yield node, str(node.value * factor)
    if isinstance(node, ast.Attribute) and node.attr == "pop":
        yield node, changed(node, attr="get")
    if isinstance(node, ast.Attribute) and node.attr == "stderr":
        yield node, changed(node, attr="stdout")


def more_replacements(node):
    yield from replacements(node)
    if isinstance(node, (ast.Break, ast.Continue, ast.Raise)):
        yield node, "pass"
    if isinstance(node, ast.BoolOp):
        other = ast.Or if isinstance(node.op, ast.And) else ast.And
        yield node, changed(node, op=other())
    if isinstance(node, ast.Constant) and isinstance(node.value, bool):
        yield node, str(not node.value)
    elif isinstance(node, ast.Constant) and isinstance(node.value, int):
        yield node, str(node.value + 1)
        yield node, str(node.value - 1)


def mutants(source, replacements_of):
    lines = source.split("\n")
    _docstring, *statements = ast.parse(source).body
    for node in (node for statement in statements for node in ast.walk(statement)):
        for part, text in replacements_of(node):
            if part.lineno != part.end_lineno:
                continue
            old = lines[part.lineno - 1]
            new = old[: part.col_offset] + text + old[part.end_col_offset :]
            mutant = [*lines[: part.lineno - 1], new, *lines[part.lineno :]]
            yield {
                "line": part.lineno,
                "change": f"{ast.unparse(part)} → {text}",
                "source": "\n".join(mutant),
            }


rules = more_replacements if "--more" in sys.argv else replacements
found = mutants(Path(sys.argv[1]).read_text(), rules)
print(json.dumps(sorted(found, key=lambda mutant: mutant["line"])))
