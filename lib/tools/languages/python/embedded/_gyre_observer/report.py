"""Writes the observer's report."""

from __future__ import annotations

import gc
import json
import os
import sys
from types import FrameType, ModuleType
from typing import Any, Iterable, Sequence, Tuple

from _gyre_files import is_own

from . import byte_writes, counters, stack_of, stacks, text_writes
from .exits import exit_stack, stack_of_traceback
from .statements import count_lines
from .waits import blocked_handlers, has_time_limit, tasks

Call = Tuple[str, int, str]


def write_report(
    folder: str,
    threads: list[list[FrameType]],
    running: Sequence[Call],
    loaded: list[ModuleType],
) -> None:
    writes = [*text_writes, (0, "\n"), *byte_writes] if stacks else []
    threads = threads + tasks()
    handlers = blocked_handlers(threads, [text for _, text in writes])
    report: dict[str, Any] = {
        "runtime": "Python",
        "stacks": [places_of(stack) for stack in list(stacks)],
        "writes": writes,
        "files": own_files(loaded),
        "waiting": [places_of(stack_of(frames)) for frames in handlers],
        "parked": [],
        "sleeping": [],
        "uncaught": [error_of(task) for task in dead_tasks()],
    }
    for frames in threads:
        kind = "sleeping" if has_time_limit(frames) else "parked"
        report[kind].append(places_of(stack_of(frames)))
    if running:
        report["running"] = places_of(running)
    exit = exit_stack()
    if exit:
        report["exit"] = places_of(exit)
    if counters.sees_all_lines and "multiprocessing.spawn" not in sys.modules:
        report["counts"] = count_lines()
    with open(f"{folder}/python-{os.getpid()}.json", "w") as file:
        file.write(json.JSONEncoder().encode(report))  # dumps may be replaced.


def own_files(loaded: list[ModuleType]) -> list[str]:
    files = [str(getattr(one, "__file__", "")) for one in loaded]
    return [os.path.abspath(one) for one in files if one[-3:] == ".py" and is_own(one)]


def dead_tasks() -> list[Any]:
    """Returns the tasks whose exception nobody has retrieved.

    asyncio logs that only when nothing refers to the task anymore.
    """
    task_type = getattr(sys.modules.get("asyncio"), "Task", None)
    return [
        one
        for one in (gc.get_objects() if task_type else [])
        if type(one) is task_type and one._log_traceback
    ]


def error_of(task: Any) -> dict[str, Any]:
    error = task.exception()
    return {
        "text": f"{type(error).__name__}: {error}",
        "stack": places_of(stack_of_traceback(error.__traceback__)),
    }


def places_of(stack: Iterable[Call]) -> list[dict[str, Any]]:
    return [
        {"file": os.path.abspath(file), "line": line, "name": name}
        for file, line, name in stack
    ]
