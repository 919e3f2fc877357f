"""Records the results and the errors of the exercise's reap_expired_callbacks."""

from __future__ import annotations

from _gyre_isolation.originals import get_ident

from .places import find_origin
from .record import record
from .stand_in import StandIn

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The number of callbacks that the present scan has called, by its thread.
calls_in_scan: dict[int, int] = {}
calls_in_all_scans = 0
sees_all_calls = True
# The error of a scan. Only a further scan shows that the program has caught it.
last_error: dict[str, Any] | None = None


def count_call() -> None:
    if get_ident() in calls_in_scan:
        calls_in_scan[get_ident()] += 1


def note_unwatched_callback() -> None:
    global sees_all_calls
    sees_all_calls = False


def watch_scans(reaper: Any) -> StandIn:
    def call(*args: Any, **keywords: Any) -> Any:
        global last_error
        thread = get_ident()
        if thread in calls_in_scan:
            return reaper(*args, **keywords)  # A subclass calls its parent.
        if last_error:
            record({"kind": "caught-error", **last_error})
            last_error = None
        calls_in_scan[thread] = 0
        try:
            result = reaper(*args, **keywords)
        except Exception as error:
            last_error = describe_error(error)
            raise
        finally:
            calls = calls_in_scan.pop(thread)
        record_result(result, calls)
        return result

    return StandIn(reaper, call)


def record_result(result: Any, calls: int) -> None:
    global calls_in_all_scans
    calls_in_all_scans += calls
    # A scan that has called nothing may have left that to another thread.
    if type(result) is int and calls > 0 and sees_all_calls:
        scan = {"result": result, "calls": calls, "allCalls": calls_in_all_scans}
        record({"kind": "scan", **scan})


def describe_error(error: Exception) -> dict[str, Any]:
    """Uses only plain arguments, because the text of other objects runs user code."""
    details = [str(one) for one in error.args if type(one) in (str, int)]
    text = ": ".join([type(error).__name__, *details])
    return {"text": text, "place": find_origin(error.__traceback__)}
