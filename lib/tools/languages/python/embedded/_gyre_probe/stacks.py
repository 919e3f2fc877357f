"""Finds the frames of all threads and asyncio tasks, and their local variables."""

from __future__ import annotations

import gc
import sys
from types import CoroutineType, FrameType
from typing import Any

from _gyre_isolation.originals import get_ident

from .heap import Heap
from .layout import NUMBERS
from .objects import is_a, loaded


def frames_of_thread(frame: FrameType | None) -> list[FrameType]:
    """Returns the frames, outermost first, without those that start each thread."""
    frames = []
    while frame:
        if frame.f_code.co_name not in ("_bootstrap", "_bootstrap_inner"):
            frames.append(frame)
        frame = frame.f_back
    return frames[::-1]


class Stacks:
    def __init__(self, heap: Heap) -> None:
        self.heap = heap
        self.locals: dict[FrameType, dict[str | None, Any]] = {}
        threads = sys._current_frames()
        del threads[get_ident()]
        # The frames of each thread and task, outermost first, and its unit.
        self.all = [
            (frames_of_thread(frame), "waiting thread") for frame in threads.values()
        ]
        loops = {
            id(value): value
            for frames, _ in self.all
            for frame in frames
            for value in self.locals_of(frame).values()
            if "AbstractEventLoop" in self.heap.layout_of(value).services
        }
        all_tasks = loaded("asyncio").get("all_tasks")
        if all_tasks:
            for loop in loops.values():
                self.all += [
                    (self.frames_of_task(task), "task") for task in all_tasks(loop)
                ]

    def frames_of_task(self, task: Any) -> list[FrameType]:
        frames, coroutine = [], task.get_coro()
        while type(coroutine) is CoroutineType:
            frame = coroutine.cr_frame
            if not frame or coroutine.cr_running:
                break  # A running task is on the stack of its thread.
            frames.append(frame)
            self.heap.skip(coroutine)
            values = self.locals_of(frame)
            # An expression that is half done holds values without a name.
            values[None] = [
                value
                for value in gc.get_referents(coroutine, frame)
                if not is_a(value, NUMBERS)
            ]
            coroutine = coroutine.cr_await
        return frames

    def locals_of(self, frame: FrameType) -> dict[str | None, Any]:
        if frame not in self.locals:
            is_function = frame.f_code.co_flags & 1  # CO_OPTIMIZED
            view: Any = frame.f_locals if is_function else {}
            self.locals[frame] = dict(view)
            self.heap.skip(frame, view)
        return self.locals[frame]
