"""Turns a walk into the lines of a report."""

from __future__ import annotations

from collections import defaultdict

from .layout import OBJECT_BYTES
from .scopes import OWN, Scopes, dependency_of, origin_of
from .sources import place_of
from .walk import Total, Walk

STACK_BYTES = 1000
CALLBACK_BYTES = 200
# Smaller variables without entries, such as numbers and functions, aren't worth a line.
SMALL_BYTES = 500

# Libraries have thousands of variables. Each one reports only its growth above its
# smallest size.
smallest_sizes: dict[tuple[Scopes, str | None], int] = {}


def report() -> list[list[object]]:
    """Returns the fields of each site."""
    walk = Walk()
    sites: dict[tuple[str, int | None, str, str], Total] = defaultdict(Total)
    for (scopes, name), total in walk.totals.items():
        size = total.size
        if origin_of(scopes[0].file) != OWN:
            smallest = min(size, smallest_sizes.get((scopes, name), size))
            smallest_sizes[scopes, name] = smallest
            size -= smallest
        if size >= (OBJECT_BYTES if total.entries else SMALL_BYTES):
            file, line, variable = place_of(scopes, name)
            sites[file, line, "", variable].add(total.entries, size)
    # Callbacks have a site of their own, as their variable may also hold data.
    for (scopes, name, unit), count in walk.callbacks.items():
        file, line, variable = place_of(scopes, name)
        sites[file, line, unit, variable].add(count, count * CALLBACK_BYTES)
    for (file, line, unit), count in walk.roots.waits.items():
        sites[file, line, unit, ""].add(count, count * STACK_BYTES)
    return [
        [
            total.entries,
            total.size,
            file,
            line or "",
            "",
            "",
            unit,
            dependency_of(file),
            variable,
        ]
        for (file, line, unit, variable), total in sites.items()
    ]
