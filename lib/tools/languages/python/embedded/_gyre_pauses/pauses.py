"""Decides on each pause. ../../pauses.ts describes the plan and the reports."""

from __future__ import annotations

import io
import json
import os
import sys

from _gyre_files import is_own
from _gyre_isolation import originals
from _gyre_isolation.log import STDERR
from _gyre_isolation.originals import count_threads, monotonic, sleep
from _gyre_isolation.recursion import make_room_for_own_calls

from . import PLAN_FILE
from .signals import is_in_signal_handler

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any, Callable

MARKER = "gyre-pauses "
# The pauses of all threads take at most one part in this many of the node's time,
SHARE = 4
# which counts over this many seconds.
PERIOD = 0.1
# After a rest, they may come closer together, so that they last for a whole scan.
PERIOD_AFTER_REST = 0.4
# So many visits follow a rest. Only the later ones are inside a loop on that line.
VISITS_AFTER_REST = 8
# After this many switch points, the node runs at full speed again. A busy loop, which
# would keep the GIL for the interval below, uses them up within a moment.
MAX_POINTS = 50_000
# Gyre's own functions run between any two instructions, and Python could switch threads
# in them. With this interval, it switches only if a thread waits or is paused.
SWITCH_INTERVAL = 1.0
# The flags of a coroutine and of an asynchronous generator.
IS_ASYNC = 0x80 | 0x200

# The program may have replaced open, json.loads and json.dumps.
with io.FileIO(PLAN_FILE) as plan_file:
    plan = json.JSONDecoder().decode(plan_file.readall().decode())
encode = json.JSONEncoder().encode
period = PERIOD_AFTER_REST if "restMs" in plan else PERIOD
points_left = MAX_POINTS
usual_interval = sys.getswitchinterval()
# The time from which the pauses so far no longer count.
repaid_at = 0.0
# How often threads have come to each line, by file and line.
visits: dict[tuple[str, int], int] = {}
# Whether the seed has chosen a line for pauses, by its number.
choices: dict[int, bool] = {}
# For each line, the time of its last visit, and the visits since its last rest.
activity: dict[tuple[str, int], tuple[float, int]] = {}
# The kinds of code in which pauses were left out.
gaps: set[str] = set()
has_spared_handler = False


def begin() -> None:
    sys.setswitchinterval(SWITCH_INTERVAL)
    make_room_for_own_calls()
    report({"switches": "anywhere" if sys.version_info < (3, 10) else "at-calls"})


def leave_out(gap: str) -> None:
    """Reports that pauses aren't safe in some kind of code."""
    if gap not in gaps:
        gaps.add(gap)
        report({"gap": gap})


def is_active() -> bool:
    return points_left > 0


def count_point() -> bool:
    """Called where Python could switch threads. Returns whether to go on."""
    global points_left
    points_left -= 1
    if points_left == 0 and sys.getswitchinterval() == SWITCH_INTERVAL:
        sys.setswitchinterval(usual_interval)
        sleep(usual_interval)  # Other threads may wait with the long interval.
    return is_active()


def reach_start(frame: FrameType) -> None:
    """Called at the start of any function. It counts as the line of the user's call.

    If a library calls the user's function, such as the target of a thread, it counts as
    the function's first line.
    """
    code, caller = frame.f_code, frame.f_back
    if caller and is_own(caller.f_code.co_filename):
        reach(caller.f_code, caller.f_lineno)
    elif is_own(code.co_filename) and code.co_name != "<module>":
        if not code.co_flags & IS_ASYNC:
            reach(code, code.co_firstlineno)


def reach(code: CodeType, line: int | None) -> None:
    """Called in a line of the user's code at which Python could switch threads."""
    if not line or count_threads() == 0:
        return
    place = (code.co_filename, line)
    visit = visits[place] = visits.get(place, 0) + 1
    if "restMs" in plan:
        # A negative visit gives a draw that is independent of the one in `pause`.
        is_chosen = has_rested(place) and draw(line, -visit) < plan["share"]
    else:
        if line not in choices:
            choices[line] = draw(line, 0) < plan["share"]
        is_chosen = choices[line]
    experiment = plan.get("experiment")
    if experiment is None:
        if is_chosen:
            pause("hold", line, visit)
        return
    file = os.path.abspath(code.co_filename)
    if visit == 1:
        frame = {"file": file, "line": line, "name": code.co_name}
        report({"place": frame, "isChosen": is_chosen})
    if experiment["action"] and experiment["place"] in (None, [file, line]):
        pause(experiment["action"], line, visit)


def has_rested(place: tuple[str, int]) -> bool:
    """Notes a visit, and returns whether it is one of the first after a rest."""
    now = monotonic()
    last_visit, count = activity.get(place, (now, 0))
    count = 1 if now - last_visit >= plan["restMs"] / 1000 else count + 1
    activity[place] = (now, count)
    return count <= VISITS_AFTER_REST


def pause(action: str, line: int, visit: int) -> None:
    """Pauses at every other visit, so that later points of a line get their turn."""
    global has_spared_handler, repaid_at
    now = monotonic()
    if repaid_at > now + period:
        return
    luck = draw(line, visit)
    if luck < 0.5:
        return
    if is_in_signal_handler(sys._getframe()):
        has_spared_handler = True
        return
    # Writing the report can take time, too, so it must not happen inside the handler.
    if has_spared_handler:
        leave_out("signal-handlers")
    # An experiment needs pauses that are at least as long as those of the failure.
    seconds = plan["maxMs"] / 1000 * (1 if "experiment" in plan else luck)
    repaid_at = max(repaid_at, now) + SHARE * seconds
    if "experiment" in plan or "restMs" in plan:
        report({"waitMs": seconds * 1000})
    if action == "hold":
        sleep(seconds)
    else:
        while monotonic() < now + seconds:
            pass  # This keeps the GIL, so the other threads wait, too.


def draw(line: int, visit: int) -> float:
    """Returns a number from 0 to 1. It stays the same if other requests are removed."""
    bits: int = plan["seed"]
    for part in (line, visit, 0):
        bits = (bits + part) * 0x9E3779B97F4A7C15 % 2**64
        bits ^= bits >> 32
    return float(bits / 2**64)


def find_writer() -> Callable[[bytes], int]:
    """os.write releases the GIL. In an experiment, that would be a further switch."""
    if "experiment" in plan:
        try:
            from ctypes import PyDLL, c_size_t

            write_with_gil = PyDLL(None).write
            return lambda line: write_with_gil(STDERR, line, c_size_t(len(line)))
        except (ImportError, OSError, TypeError, AttributeError):
            pass  # Windows has no such function, and some builds lack ctypes.
    return lambda line: originals.write(STDERR, line)


write = find_writer()


def report(fields: dict[str, Any]) -> None:
    try:
        write(f"{MARKER}{encode(fields)}\n".encode())
    except OSError:
        pass  # The program has closed stderr. A pass then says what is unchecked.
