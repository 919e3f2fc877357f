"""Tells blocked handlers from the threads and tasks that wait in a healthy node, too.

A handler must keep the id of its client until it replies, so its variables show it.
"""

from __future__ import annotations

import ast
import gc
import itertools
import linecache
import re
from types import CoroutineType, FrameType, FunctionType, ModuleType
from typing import Any

from _gyre_files import is_own

from . import stack_of

# A client's id, alone or in a line of JSON.
CLIENT = re.compile(r'(?:^|")(c\d+)(?:$|")')
SET_UP = re.compile(r'"(init|topology)_ok"')
# Lines that wait for input, or for a limited time.
IDLE_LINE = re.compile(r"stdin|readline|\b(input|select|sleep|wait_for)\(|timeout")
# The functions of libraries that do the same, or that wait for the program's end.
IDLE_CALLS = {"select", "sleep", "readline", "wait_for", "join"}
# The number of references between a variable and the id.
MAX_DEPTH = 4


def blocked_handlers(
    threads: list[list[FrameType]], output: list[str]
) -> list[list[FrameType]]:
    """Returns their frames, innermost first."""
    set_up = set(CLIENT.findall("".join(filter(SET_UP.search, output))))
    latest = {stack_of(frames): frames for frames in threads}
    return [
        frames
        for frames in latest.values()
        if is_blocked(frames) and clients_of(frames) - set_up
    ]


def tasks() -> list[list[FrameType]]:
    """Returns the frames of each chain of coroutines that await each other."""
    waiting = [
        one for one in gc.get_objects() if type(one) is CoroutineType and one.cr_await
    ]
    awaited = {id(one.cr_await) for one in waiting}
    return [chain_of(one) for one in waiting if id(one) not in awaited]


def chain_of(coroutine: Any) -> list[FrameType]:
    if type(coroutine) is not CoroutineType or not coroutine.cr_frame:
        return []
    return [*chain_of(coroutine.cr_await), coroutine.cr_frame]


def has_time_limit(frames: list[FrameType]) -> bool:
    """Whether a library's call that the user's code waits for ends by itself."""
    calls = itertools.takewhile(lambda one: not is_own(one.f_code.co_filename), frames)
    return any(
        one.f_code.co_name == "sleep" or one.f_locals.get("timeout") for one in calls
    )


def is_blocked(frames: list[FrameType]) -> bool:
    for frame in frames:
        file = frame.f_code.co_filename
        if is_own(file):
            text = linecache.getline(file, frame.f_lineno).split("#")[0]
            return not IDLE_LINE.search(text) and not waits_for_work(frame, text)
        if frame.f_code.co_name in IDLE_CALLS or frame.f_locals.get("timeout"):
            return False
    return False


def waits_for_work(frame: FrameType, text: str) -> bool:
    """Whether a loop waits for its next item. It still has the previous one."""
    if re.match(r"\s*(async )?for ", text):
        return True
    source = "".join(linecache.getlines(frame.f_code.co_filename))
    return bool(re.search(r"\.(get|read|recv|receive|acquire)\w*\(\)", text)) and any(
        isinstance(node, ast.While)
        and node.lineno >= frame.f_code.co_firstlineno
        and node.lineno <= frame.f_lineno <= (node.end_lineno or 0)
        for node in ast.walk(ast.parse(source))
    )


def clients_of(frames: list[FrameType]) -> set[str]:
    clients = set()
    values = [value for frame in frames for value in list(frame.f_locals.values())]
    for _ in range(MAX_DEPTH):
        data = {}
        for value in values:
            if type(value) is str:
                clients.update(CLIENT.findall(value))
            elif not issubclass(type(value), (type, ModuleType, FunctionType)):
                data[id(value)] = value
        values = gc.get_referents(*data.values())
    return clients
