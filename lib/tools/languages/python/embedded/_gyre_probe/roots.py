"""Finds the global and local variables at which a walk starts."""

from __future__ import annotations

import sys
from collections import Counter
from types import FrameType

from .heap import Heap
from .objects import loaded, named_items, namespace_of
from .scopes import STANDARD, Scope, Scopes, function_scope, module_scope, origin_of
from .stacks import Stacks
from .variables import FEW, Rank, Variable, variables_in

# In the standard library, only these modules have globals that a program can fill
# without a limit. The constant tables of the others would take most of the time of a
# walk.
WITH_REGISTRIES = {
    "asyncio",
    "concurrent",
    "logging",
    "multiprocessing",
    "subprocess",
    "threading",
    "warnings",
    "weakref",
}


class Roots:
    def __init__(self, heap: Heap) -> None:
        self.heap = heap
        self.variables: list[Variable] = []
        # The number of unfinished calls of each function.
        self.calls: Counter[Scopes] = Counter()
        # The number of threads or tasks that wait at each line, by file, line and unit.
        self.waits: Counter[tuple[str, int, str]] = Counter()
        # Threads have sites of their own, which the tables of the module threading
        # would only repeat.
        threading = loaded("threading")
        self.heap.skip(threading.get("_active"), threading.get("_shutdown_locks"))
        self.stacks = Stacks(heap)
        self.frame_counts = Counter(id(frame.f_code) for frame in self.stacks.locals)
        self.find_globals()
        for frames, unit in self.stacks.all:
            if frames:
                self.find_locals(frames, unit)

    def find_globals(self) -> None:
        namespaces = [namespace_of(module) for module in list(sys.modules.values())]
        namespaces += [frame.f_globals for frame in self.stacks.locals]
        for namespace in namespaces:
            if id(namespace) not in self.heap.seen:
                self.heap.skip(namespace)
                scope = module_scope(namespace)
                if (
                    origin_of(scope.file) != STANDARD
                    or scope.name.split(".")[0] in WITH_REGISTRIES
                ):
                    self.variables += variables_in(
                        (scope,), Rank.GLOBAL, named_items(namespace)
                    )
        # A handler lies deep inside a logger. As a root, it has variables of its own.
        scopes = (Scope("module", "", "logging"),)
        for reference in list(loaded("logging").get("_handlerList", [])):
            self.variables.append(
                Variable(Rank.CALL, scopes, "_handlerList", reference())
            )

    def find_locals(self, frames: list[FrameType], unit: str) -> None:
        origins = [origin_of(frame.f_code.co_filename) for frame in frames]
        nearest = [
            frame for frame, origin in zip(frames, origins) if origin == min(origins)
        ]
        waiting = frames[0] if min(origins) == STANDARD else nearest[-1]
        self.waits[waiting.f_code.co_filename, waiting.f_lineno, unit] += 1
        for frame, origin in zip(frames, origins):
            # The frames of the standard library count for the function that has started
            # them.
            code = (nearest[0] if origin == STANDARD else frame).f_code
            scopes = (function_scope(code),)
            if code is frame.f_code:
                self.calls[scopes] += 1
            values = self.stacks.locals_of(frame)
            if self.frame_counts[id(frame.f_code)] > FEW:
                self.variables.append(
                    Variable(Rank.CALL, scopes, None, list(values.values()))
                )
                continue
            parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
            for name, value in values.items():
                if origin == STANDARD or name is None:
                    self.variables.append(Variable(Rank.CALL, scopes, None, value))
                else:
                    rank = Rank.PARAMETER if name in parameters else Rank.LOCAL
                    self.variables += variables_in(scopes, rank, [(name, value)])
