"""Writes the observer's report."""

from __future__ import annotations

import dis
import json
import os
import sys
from types import CodeType, FrameType
from typing import Any, Iterable

from . import byte_writes, modules, ran, sees_all_lines, stack_of, stacks, text_writes
from .waits import blocked_handlers


def write_report(folder: str, threads: list[list[FrameType]]) -> None:
    writes = [*text_writes, (0, "\n"), *byte_writes] if stacks else []
    handlers = blocked_handlers(threads, [text for _, text in writes])
    report: dict[str, Any] = {
        "runtime": "Python",
        "stacks": [places_of(stack) for stack in list(stacks)],
        "writes": writes,
        "waiting": [places_of(stack_of(frames)) for frames in handlers],
    }
    if sees_all_lines and "multiprocessing.spawn" not in sys.modules:
        report["counts"] = [counts_of(module) for module in modules]
    with open(f"{folder}/python-{os.getpid()}.json", "w") as file:
        file.write(json.dumps(report))


def places_of(stack: Iterable[tuple[str, int, str]]) -> list[dict[str, Any]]:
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
