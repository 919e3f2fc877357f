"""The observer for Python. lib/tools/languages/shared/observer.ts describes its report.

It imports little until the report, because each file delays the node's start.
"""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
import atexit
import os
import sys

from _gyre_files import is_own
from _gyre_isolation.imports import StandardImports
from _gyre_isolation.originals import get_ident, settrace, sleep
from _gyre_isolation.recursion import make_room_for_own_calls
from _gyre_isolation.signals import handles_recurring_signal
from _gyre_isolation.threads import start_hidden_thread

from . import counters, exits

if sys.version_info >= (3, 12):
    from . import monitoring as events
else:
    from . import tracing as events

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any, Callable, Tuple

    Stack = Tuple[Tuple[str, int, str], ...]

MAX_RECORDED = 100_000_000
# Reading a stack is slow, so a short write counts as this many characters.
MIN_WRITE = 50
# The number of callers that are kept for the place at which a task was created.
ORIGIN_DEPTH = 2
POLL_SECONDS = 0.02
# A node is in a loop if it runs this many lines in this time, and prints nothing.
LOOP_LINES = 5000
LOOP_SECONDS = 0.2

stacks: dict[Stack, int] = {}
# Text is recorded before it enters a buffer. Bytes may repeat that text.
text_writes: list[tuple[int, str]] = []
byte_writes: list[tuple[int, str]] = []
recorded = 0


def callers(frame: FrameType | None) -> list[FrameType]:
    frames = []
    while frame:
        frames.append(frame)
        frame = frame.f_back
    return frames


def stack_of(frames: list[FrameType]) -> Stack:
    return tuple(
        (frame.f_code.co_filename, frame.f_lineno, frame.f_code.co_name)
        for frame in frames
        if is_own(frame.f_code.co_filename)
    )


def sender() -> Stack:
    """Returns the present calls, followed by those that created the present task."""
    # With its own frame, the list would be in a cycle, and keep all variables alive.
    frames = callers(sys._getframe(1))
    try:
        coroutine = sys.modules["asyncio"].current_task().get_coro()
        inside = frames[: frames.index(coroutine.cr_frame) + 1]
        origin = tuple(call for call in coroutine.cr_origin if is_own(call[0]))
    except (KeyError, RuntimeError, AttributeError, ValueError, TypeError):
        return stack_of(frames)
    return stack_of(inside) + origin


def record(data: str | bytes) -> None:
    global recorded
    recorded += max(len(data), MIN_WRITE)
    if recorded > MAX_RECORDED:
        return
    index = stacks.setdefault(sender(), len(stacks))
    if isinstance(data, str):
        text_writes.append((index, data))
    else:
        byte_writes.append((index, bytes(data).decode(errors="replace")))


def replace_until_exit(owner: Any, name: str, function: Any) -> None:
    """Finalizers may still write when Python has cleared the observer's variables."""
    atexit.register(setattr, owner, name, getattr(owner, name))
    setattr(owner, name, function)


def watch_stream(stream: Any) -> None:
    write = stream.write

    def recording_write(data: Any) -> Any:
        record(data)
        return write(data)

    replace_until_exit(stream, "write", recording_write)


def recording_os_write(fd: int, data: Any, write: Callable[..., int] = os.write) -> int:
    count = write(fd, data)
    if fd == 1:
        record(data[:count])
    return count


def watch_hiding_places() -> None:
    """Gives up the counts if the program's code may run without line events."""

    def set_trace(function: Any) -> None:
        counters.lose_sight()
        settrace(function)

    def set_handler(number: int, handler: Any, signal: Any = _signal.signal) -> Any:
        previous = signal(number, handler)
        # The handler could run inside the observer's callback, which has no events.
        if handles_recurring_signal():
            counters.lose_sight()
        return previous

    sys.settrace = set_trace
    replace_until_exit(_signal, "signal", set_handler)
    if hasattr(os, "register_at_fork"):
        os.register_at_fork(before=counters.lose_sight)


def looping_thread() -> int | None:
    steps, recorded_before = counters.freeze(), recorded
    events.resume_hot_lines()
    sleep(LOOP_SECONDS)
    is_busy = len(steps) >= LOOP_LINES and recorded == recorded_before
    return steps[-1] if is_busy else None


def start(folder: str) -> None:
    exit_now = os._exit
    # Asking for the process id would end the node's prelude, and so change its clock.
    is_child = False

    def note_fork() -> None:
        nonlocal is_child
        is_child = True

    if hasattr(os, "register_at_fork"):
        os.register_at_fork(after_in_child=note_fork)

    def report(frame: FrameType | None = None, looping: int | None = None) -> None:
        counters.freeze()
        frames = {**sys._current_frames(), get_ident(): frame}
        running = stack_of(callers(frames.pop(looping, None))) if looping else ()
        settrace(None)
        loaded = list(sys.modules.values())
        with StandardImports():
            from .report import write_report

            threads = [callers(one) for one in frames.values()]
            write_report(folder, threads, running, loaded)

    def end(frame: FrameType | None, looping: int | None = None, code: int = 0) -> None:
        try:
            report(frame, looping)
        finally:
            exit_now(code)

    def report_and_exit(status: int) -> None:
        if is_child or not isinstance(status, int):
            exit_now(status)
        exits.note_call(stack_of(callers(sys._getframe())))
        # The other threads must send nothing while the report is written.
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
        end(None, code=status)

    def await_end() -> None:
        while not os.path.exists(f"{folder}/end"):
            sleep(POLL_SECONDS)
        end(None, looping_thread())

    if os.environ["GYRE_REAL_TIME"] == "1":
        open(f"{folder}/watching", "w").close()
        start_hidden_thread(await_end)
    else:
        _signal.signal(_signal.SIGQUIT, lambda _, frame: end(frame))
    sys.set_coroutine_origin_tracking_depth(ORIGIN_DEPTH)
    watch_stream(sys.stdout)
    watch_stream(sys.stdout.buffer)
    replace_until_exit(os, "write", recording_os_write)
    replace_until_exit(os, "_exit", report_and_exit)
    watch_hiding_places()
    make_room_for_own_calls()
    events.start()
    atexit.register(report)
