"""Stands in for a function, without changing what the program can learn about it."""

from __future__ import annotations

from .record import discard_record

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    Function = Callable[..., Any]

METHOD_TYPE = type(discard_record.__get__(object()))
# Python looks these up on the object, unlike other special methods.
OWN_ATTRIBUTES = ("__call__", "__deepcopy__", "__reduce_ex__")


class StandIn:
    """Runs `call` in place of `function`.

    A plain wrapper would differ from the function in comparisons, and for
    inspect.iscoroutinefunction. The attribute __class__ makes isinstance agree, too.
    """

    def __init__(self, function: Function, call: Function) -> None:
        object.__setattr__(self, "parts", (function, call))

    def __call__(self, /, *args: Any, **keywords: Any) -> Any:
        _, call = object.__getattribute__(self, "parts")
        return call(*args, **keywords)

    def __get__(self, instance: Any, owner: Any = None) -> Any:
        return self if instance is None else METHOD_TYPE(self, instance)

    def __getattribute__(self, name: str) -> Any:
        if name in OWN_ATTRIBUTES:
            return object.__getattribute__(self, name)
        return getattr(unwrap(self), name)

    def __setattr__(self, name: str, value: Any) -> None:
        setattr(unwrap(self), name, value)

    def __eq__(self, other: object) -> Any:
        return unwrap(self) == unwrap(other)

    def __hash__(self) -> int:
        return hash(unwrap(self))

    def __repr__(self) -> str:
        return repr(unwrap(self))

    def __copy__(self) -> StandIn:
        return self

    def __deepcopy__(self, copies: Any) -> StandIn:
        return self

    def __reduce_ex__(self, protocol: Any) -> Any:
        """Pickles the function itself, whose calls then go unseen."""
        from operator import getitem

        discard_record()
        return getitem, ([unwrap(self)], 0)


def unwrap(value: Any) -> Any:
    if type(value) is not StandIn:
        return value
    function, _ = object.__getattribute__(value, "parts")
    return function
