"""Records what the exercise's methods do with their callbacks."""

from __future__ import annotations

import sys

from _gyre_isolation.imports import StandardImports
from _gyre_isolation.originals import monotonic

from . import FUNCTION_TYPE, find_own_method
from .places import find_caller, place_of
from .record import record
from .scans import count_call, note_unwatched_callback, watch_scans
from .stand_in import METHOD_TYPE, StandIn

with StandardImports():
    from functools import partial

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

REAPER = "reap_expired_callbacks"
REPLY_HANDLER = "handle_reply"

# The operations whose callbacks are watched.
operations: set[int] = set()


def watch_class(owner: type) -> None:
    type.__setattr__(owner, "async_rpc", watch_rpcs(vars(owner)["async_rpc"]))
    reaper = find_own_method(owner, REAPER)
    if reaper:
        record({"kind": "reaper", "place": place_of(reaper.__code__)})
        type.__setattr__(owner, REAPER, watch_scans(reaper))
    reply_handler = find_own_method(owner, REPLY_HANDLER)
    if reply_handler:
        record({"kind": "reply-handler", "place": place_of(reply_handler.__code__)})


def watch_rpcs(async_rpc: Any) -> StandIn:
    names = async_rpc.__code__.co_varnames[:4]
    self_name, _, body_name, callback_name = names

    def call(*args: Any, **keywords: Any) -> Any:
        given = {**dict(zip(names, args)), **keywords}
        callback = given.get(callback_name)
        watched = watch_callback(given.get(self_name), given.get(body_name), callback)
        if callback_name in keywords:
            keywords[callback_name] = watched
        else:
            args = tuple(watched if one is callback else one for one in args)
        return async_rpc(*args, **keywords)

    return StandIn(async_rpc, call)


def watch_callback(node: Any, body: Any, callback: Any) -> Any:
    """Returns a stand-in for the callback of an RPC that the test has asked for."""
    if type(callback) is StandIn:
        return callback  # A subclass passes it on to its parent.
    operation = operation_of(body)
    if operation is None or operation in operations or not is_function(callback):
        note_unwatched_callback()
        return callback
    operations.add(operation)
    start = monotonic()
    record({"kind": "rpc", "operation": operation, "oldestId": find_oldest_id(node)})

    def call(*args: Any, **keywords: Any) -> Any:
        count_call()
        event = {
            "kind": "call",
            "operation": operation,
            "ageMs": (monotonic() - start) * 1000,
            "arguments": [describe(one) for one in (*args, *keywords.values())],
            "place": find_caller(sys._getframe(1)),
        }
        record(event)
        return callback(*args, **keywords)

    return StandIn(callback, call)


def is_function(callback: Any) -> bool:
    """Any other object, or an attribute, may offer its own way to signal a timeout."""
    if type(callback) not in (FUNCTION_TYPE, METHOD_TYPE, partial):
        return False
    return not getattr(callback, "__dict__", None)


def operation_of(body: Any) -> int | None:
    """The test puts an operation's number into its RPC, and into the reply."""
    echo = body.get("echo") if type(body) is dict else None
    return echo if type(echo) is int else None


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
    inner = argument.get("body")
    body = inner if type(inner) is dict else argument
    name = body.get("type")
    return {"type": name if type(name) is str else None, "echo": operation_of(body)}
