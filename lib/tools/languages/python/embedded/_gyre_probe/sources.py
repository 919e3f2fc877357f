"""Finds the line that first assigns a variable."""

from __future__ import annotations

import ast
import functools

from .scopes import OWN, Scope, Scopes, origin_of

# The scope of an assignment to a variable of another scope, or of another object.
ANYWHERE = Scope("", "", "")


@functools.lru_cache(maxsize=None)
class Source:
    """The assignments in a file. The scope None stands for its module."""

    def __init__(self, file: str) -> None:
        self.file = file
        self.lines: dict[tuple[Scope | None, str], int] = {}
        self.annotations: dict[tuple[Scope | None, str], int] = {}
        self.outer_scopes: dict[Scope, Scope | None] = {}
        try:
            with open(file, "rb") as source:
                self.visit(ast.parse(source.read()), None, None, set())
        except (OSError, SyntaxError, ValueError, RecursionError):
            pass  # Its variables have no lines, as with python -c.
        # An annotation stands in for a missing assignment, as for the field of a
        # dataclass.
        self.lines = {**self.annotations, **self.lines}

    def visit(
        self,
        node: ast.AST,
        scope: Scope | None,
        owner: Scope | None,
        declared: set[str],
    ) -> None:
        """Records the assignments in a node and its children.

        Methods assign attributes of the class `owner`. The names in `declared` are
        global or nonlocal.
        """
        if (
            isinstance(node, ast.AnnAssign)
            and not node.value
            and isinstance(node.target, ast.Name)
        ):
            self.annotations.setdefault((scope, node.target.id), node.lineno)
            return
        if isinstance(node, (ast.Global, ast.Nonlocal)):
            declared.update(node.names)
        elif isinstance(node, ast.arg):
            self.lines.setdefault((scope, node.arg), node.lineno)
        elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
            self.lines.setdefault(
                (ANYWHERE if node.id in declared else scope, node.id), node.lineno
            )
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            is_of_self = getattr(node.value, "id", None) in ("self", "cls")
            self.lines.setdefault(
                (owner if is_of_self else ANYWHERE, node.attr), node.lineno
            )
        elif isinstance(node, ast.ClassDef):
            self.lines.setdefault((scope, node.name), node.lineno)
            scope = owner = Scope("class", self.file, node.name)
        elif isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)):
            name = getattr(node, "name", "<lambda>")
            self.lines.setdefault((scope, name), node.lineno)
            first_line = min(
                part.lineno for part in [node, *getattr(node, "decorator_list", [])]
            )
            function = Scope("function", self.file, name, first_line)
            self.outer_scopes[function] = scope
            scope, declared = function, set()
        for child in ast.iter_child_nodes(node):
            self.visit(child, scope, owner, declared)


@functools.lru_cache(maxsize=None)
def place_of(scopes: Scopes, name: str | None) -> tuple[str, int | None, str]:
    """Returns the file, the line and the full name of a variable."""
    scope = scopes[0]
    if name is None:
        return scope.file, scope.line, f"calls of {scope.name}"
    source = Source(scope.file)
    elsewhere = source.lines.get((ANYWHERE, name))
    if scope.kind == "module":
        prefix = "" if origin_of(scope.file) == OWN else scope.name + "."
        return scope.file, source.lines.get((None, name), elsewhere), prefix + name
    if scope.kind == "class":
        for base in reversed(scopes):
            # Python renames private attributes.
            written = name.replace(f"_{base.name}__", "__", 1)
            line = Source(base.file).lines.get((base, written))
            if line:
                return base.file, line, f"{base.name}.{written}"
        return scope.file, elsewhere, f"{scope.name}.{name}"
    outer: Scope | None = scope
    while outer and (outer, name) not in source.lines:
        outer = source.outer_scopes.get(outer)
    line = source.lines.get((outer, name), scope.line)
    return scope.file, line, f"{name} in {(outer or scope).name}"
