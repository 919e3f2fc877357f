"""Remembers the objects that a walk has seen, so that each counts only once."""

from __future__ import annotations

from typing import Any

from _gyre_isolation.originals import sleep

from .layout import Layout

# A long walk rests now and then, or virtual time would take it for an endless loop of
# the node.
OBJECTS_PER_REST, REST_SECONDS = 20_000, 0.01


class Heap:
    def __init__(self) -> None:
        # The objects that are counted, or must not be. Keeping them keeps their ids
        # unique.
        self.seen: dict[int, object] = {}
        self.layouts: dict[int, Layout] = {}

    def skip(self, *things: object) -> None:
        self.seen.update(zip(map(id, things), things))

    def layout_of(self, thing: object) -> Layout:
        key = id(type(thing))
        if key not in self.layouts:
            self.layouts[key] = Layout(type(thing))
        return self.layouts[key]

    def take(self, things: list[Any]) -> list[tuple[Any, Layout]]:
        """Returns the things that no variable has yet. Numbers always count."""
        taken, seen = [], self.seen
        for number, thing in enumerate(things, 1):
            if number % OBJECTS_PER_REST == 0:
                sleep(REST_SECONDS)
            if id(thing) not in seen:
                layout = self.layout_of(thing)
                if not layout.is_code:
                    taken.append((thing, layout))
                    if not layout.is_number:
                        seen[id(thing)] = thing
        return taken
