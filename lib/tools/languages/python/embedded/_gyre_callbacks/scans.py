"""Records the results and the errors of the exercise's reap_expired_callbacks."""

from __future__ import annotations

from _gyre_isolation.originals import get_ident

from .places import find_origin
from .record import record

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType, TracebackType
    from typing import Any


class Scan:
    """A call of the reaper. A subclass's call of its parent is part of it."""

    def __init__(self, frame: FrameType) -> None:
        self.frame_id = id(frame)
        self.calls = 0
        self.error: dict[str, Any] | None = None


class Scans:
    """Follows the scans of all threads."""

    def __init__(self) -> None:
        self.by_thread: dict[int, Scan] = {}
        self.all_calls = 0
        self.counts_exactly = True
        # Only a further scan shows that the program has caught the error of a scan.
        self.last_error: dict[str, Any] | None = None

    def is_running(self) -> bool:
        return get_ident() in self.by_thread

    def count_call(self) -> None:
        if self.is_running():
            self.by_thread[get_ident()].calls += 1

    def on_start(self, frame: FrameType) -> None:
        if self.is_running():
            return
        error, self.last_error = self.last_error, None
        if error:
            record({"kind": "caught-error", **error})
        self.by_thread[get_ident()] = Scan(frame)

    def on_error(self, error: BaseException, traceback: TracebackType | None) -> None:
        """Notes an error, which the scan may still catch."""
        if self.is_running():
            self.by_thread[get_ident()].error = describe_error(error, traceback)

    def on_unwind(self, frame: FrameType) -> None:
        scan = self.end(frame)
        if scan:
            self.last_error = scan.error

    def on_return(self, frame: FrameType, result: Any) -> None:
        scan = self.end(frame)
        # A scan that has called nothing may have left that to another thread.
        if scan is None or scan.calls == 0:
            return
        self.all_calls += scan.calls
        if type(result) is int and self.counts_exactly:
            calls = {"calls": scan.calls, "allCalls": self.all_calls}
            record({"kind": "scan", "result": result, **calls})

    def end(self, frame: FrameType) -> Scan | None:
        scan = self.by_thread.get(get_ident())
        is_its_frame = scan is not None and scan.frame_id == id(frame)
        return self.by_thread.pop(get_ident()) if is_its_frame else None


def describe_error(
    error: BaseException, traceback: TracebackType | None
) -> dict[str, Any] | None:
    """Uses only plain arguments, because the text of other objects runs user code."""
    if not isinstance(error, Exception):
        return None
    details = [str(one) for one in error.args if type(one) in (str, int)]
    text = ": ".join([type(error).__name__, *details])
    return {"text": text, "place": find_origin(traceback)}
