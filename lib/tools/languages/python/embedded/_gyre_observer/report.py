"""Writes the observer's report."""

from __future__ import annotations

import dis
import gc
import json
import os
import sys
import traceback
from types import CodeType, FrameType, ModuleType
from typing import Any, Iterable, Sequence, Tuple

from _gyre_files import is_own

from . import (
    byte_writes,
    modules,
    ran,
    sees_all_lines,
    stack_of,
    stacks,
    text_writes,
)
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
    if sees_all_lines and "multiprocessing.spawn" not in sys.modules:
        report["counts"] = [counts_of(module) for module in modules]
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
    calls = [
        (frame.f_code.co_filename, line, frame.f_code.co_name)
        for frame, line in traceback.walk_tb(error.__traceback__)
        if is_own(frame.f_code.co_filename)
    ]
    return {
        "text": f"{type(error).__name__}: {error}",
        "stack": places_of(reversed(calls)),
    }


def places_of(stack: Iterable[Call]) -> list[dict[str, Any]]:
    return [
        {"file": os.path.abspath(file), "line": line, "name": name}
        for file, line, name in stack
    ]


def counts_of(module: CodeType) -> dict[str, Any]:
    lines = {line for file, line in ran.copy() if file == module.co_filename and line}
    return {
        "file": os.path.abspath(module.co_filename),
        "ran": sorted(lines),
        "missed": sorted(lines_of(module) - lines),
    }


def lines_of(code: CodeType) -> set[int]:
    lines = {line for _, line in dis.findlinestarts(code) if line}
    inner = [one for one in code.co_consts if isinstance(one, CodeType)]
    return lines.union(*map(lines_of, inner))
