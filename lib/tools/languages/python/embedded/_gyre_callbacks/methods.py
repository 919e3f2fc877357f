"""Records what the exercise's methods do with their callbacks.

Python reports that a body starts, but not through which function object. So all
functions that share their code count as one callback.
"""

from __future__ import annotations

import sys
from _functools import partial  # type: ignore[import-not-found]

from _gyre_files import is_own
from _gyre_isolation.originals import monotonic
from _gyre_isolation.signals import handles_recurring_signal

from . import FUNCTION_TYPE, HAS_MONITORING, TAKES_ARGS, TAKES_KEYWORDS, find_own_method
from .places import find_caller, place_of
from .record import discard_record, record
from .scans import Scans
from .uses import is_only_callback

if HAS_MONITORING:
    from . import monitoring as hooks
else:
    from . import profiling as hooks  # type: ignore[no-redef]

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any

METHOD_TYPE = type(record.__get__(object()))
# The flags of a generator, a coroutine and an asynchronous generator.
CAN_SUSPEND = 0x20 | 0x80 | 0x200
UNKNOWN = object()

scans = Scans()
# These have the id of a code object as their key, and keep that object alive.
methods: dict[int, CodeType] = {}
callbacks: dict[int, Callback] = {}
# The operations whose callbacks are watched.
operations: set[int] = set()


class Callback:
    """The code of the callbacks of one or more RPCs."""

    def __init__(self, code: CodeType, bound_count: int) -> None:
        self.code = code
        self.bound_count = bound_count
        # A default value that is a reply would pass for the reply to this RPC.
        self.is_bound_to_reply = False
        self.is_exclusive = is_only_callback(code)
        # The first one identifies the callback in the record, which all nodes share.
        self.operations: list[int] = []

    def on_start(self, frame: FrameType) -> None:
        scans.count_call()
        arguments = list_arguments(frame)[self.bound_count :]
        if self.is_bound_to_reply:
            arguments = [UNKNOWN]
        event = {
            "kind": "call",
            "callback": self.operations[0],
            "atMs": monotonic() * 1000,
            "arguments": [describe(one) for one in arguments],
            "place": find_caller(frame.f_back),
            "isExclusive": self.is_exclusive,
        }
        record(event)


def watch_class(owner: type) -> None:
    if not methods:
        hooks.start()
    code = vars(owner)["async_rpc"].__code__
    methods[id(code)] = code
    hooks.watch_starts(code, on_rpc)
    reaper = find_own_method(owner, "reap_expired_callbacks")
    if reaper:
        code = reaper.__code__
        record({"kind": "reaper", "place": place_of(code)})
        if not code.co_flags & CAN_SUSPEND:
            methods[id(code)] = code
            hooks.watch_scans(code, scans)
    reply_handler = find_own_method(owner, "handle_reply")
    if reply_handler:
        record({"kind": "reply-handler", "place": place_of(reply_handler.__code__)})


def on_rpc(frame: FrameType) -> None:
    """Each registration also vouches that the record has all calls up to its time."""
    at_ms = monotonic() * 1000
    if may_miss_calls():
        return discard_record()
    node, _, body, function = list_arguments(frame)
    operation, callback = operation_of(body), find_callback(function)
    if operation is None or operation in operations or callback is None:
        is_passed_to_parent = frame.f_back and id(frame.f_back.f_code) in methods
        if not is_passed_to_parent:
            scans.counts_exactly = False
            if callback:
                callback.is_exclusive = False
        return
    operations.add(operation)
    scans.counts_exactly &= callback.is_exclusive
    callback.operations.append(operation)
    hooks.watch_starts(callback.code, callback.on_start)
    event = {
        "kind": "rpc",
        "operation": operation,
        "callback": callback.operations[0],
        "atMs": at_ms,
        "oldestId": find_oldest_id(node),
    }
    record(event)


def may_miss_calls() -> bool:
    """Python reports nothing while a signal handler interrupts one of Gyre's hooks."""
    may_call_elsewhere = "multiprocessing" in sys.modules
    return may_call_elsewhere or handles_recurring_signal() or not hooks.has_seen_all()


def find_callback(function: Any) -> Callback | None:
    """Accepts only a function of the user's, which may be bound to some arguments.

    Any other object, a library's method or an attribute may offer its own way to signal
    a timeout, as a future does.
    """
    bound_count = 0
    defaults: list[Any] = []
    while type(function) is partial and not vars(function):
        defaults += function.keywords.values()
        function, bound_count = function.func, bound_count + len(function.args)
    if type(function) is METHOD_TYPE:
        function, bound_count = function.__func__, bound_count + 1
    if type(function) is not FUNCTION_TYPE or vars(function).keys() - {"__wrapped__"}:
        return None
    code = function.__code__
    if not is_own(code.co_filename) or id(code) in methods:
        return None
    if id(code) not in callbacks:
        callbacks.setdefault(id(code), Callback(code, bound_count))
    callback = callbacks[id(code)]
    callback.bound_count = min(callback.bound_count, bound_count)
    defaults += function.__defaults__ or ()
    defaults += (function.__kwdefaults__ or {}).values()
    bodies = filter(None, map(describe, defaults))
    callback.is_bound_to_reply |= any(one["inReplyTo"] is not None for one in bodies)
    return callback


def list_arguments(frame: FrameType) -> list[Any]:
    """Returns the values of the parameters of a frame that is about to start."""
    code, values = frame.f_code, frame.f_locals
    names = iter(code.co_varnames)
    positional = [values.get(next(names)) for _ in range(code.co_argcount)]
    named = [values.get(next(names)) for _ in range(code.co_kwonlyargcount)]
    if code.co_flags & TAKES_ARGS:
        positional += values[next(names)]
    if code.co_flags & TAKES_KEYWORDS:
        named += values[next(names)].values()
    return positional + named


def operation_of(body: Any) -> int | None:
    """The test puts an operation's number into its RPC, and into the reply."""
    return read_field(body, "echo", int) if type(body) is dict else None


def find_oldest_id(node: Any) -> int | None:
    """Returns the lowest msg_id in the exercise's table of timestamps."""
    try:
        timestamps = object.__getattribute__(node, "__dict__")["callback_times"]
    except (AttributeError, KeyError):
        return None
    # The copy takes one step, so another thread can't change the table meanwhile.
    keys = list(timestamps) if type(timestamps) is dict else []
    return min((key for key in keys if type(key) is int), default=None)


def describe(argument: Any) -> dict[str, Any] | None:
    """Describes a body or a whole message. Any other object stays unknown."""
    if argument is None:
        return None
    if type(argument) is not dict:
        return {}
    body = read_field(argument, "body", dict) or argument
    return {
        "type": read_field(body, "type", str),
        "echo": operation_of(body),
        "code": read_field(body, "code", int),
        "inReplyTo": read_field(body, "in_reply_to", int),
    }


def read_field(body: dict[str, Any], name: str, kind: type) -> Any:
    value = body.get(name)
    return value if type(value) is kind else None
