"""Lists the instructions after which Python 3.8 to 3.11 may switch threads."""

from __future__ import annotations

import dis
import sys
from functools import lru_cache

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType
    from typing import Any

# The conditions under which an instruction is followed by a switch point.
ALWAYS = "always"
IF_JUMPED_BACK = "if it has jumped back"
IF_CALLED_C = "if no function in Python ran"

if sys.version_info >= (3, 11):
    CONDITIONS = {
        "CALL": IF_CALLED_C,
        "JUMP_BACKWARD": IF_JUMPED_BACK,
        "POP_JUMP_BACKWARD_IF": IF_JUMPED_BACK,
    }
elif sys.version_info >= (3, 10):
    CONDITIONS = {
        "CALL": ALWAYS,
        "JUMP_ABSOLUTE": IF_JUMPED_BACK,
        "POP_JUMP_IF": IF_JUMPED_BACK,
    }
else:
    # These versions switch after most instructions. These lie between reads and writes.
    CONDITIONS = {
        "CALL": ALWAYS,
        "JUMP_ABSOLUTE": IF_JUMPED_BACK,
        "BINARY": ALWAYS,
        "INPLACE": ALWAYS,
        "LOAD_ATTR": ALWAYS,
        "LOAD_GLOBAL": ALWAYS,
    }
# Instructions with such a name don't switch, although their family does.
EXCEPTIONS = ("JUMP_BACKWARD_NO_INTERRUPT", "CALL_FINALLY")
# Before 3.11, Python puts a switch off if one of these comes next.
GUARDS = ("SETUP_FINALLY", "SETUP_WITH", "BEFORE_ASYNC_WITH", "YIELD_FROM")
# Python 3.11 has special instructions for these calls, which never switch threads.
NEVER_SWITCH = ("len", "isinstance", "type", "append")


@lru_cache(maxsize=None)
def find_switch_points(code: CodeType) -> dict[int, str]:
    """Returns the condition of each such instruction, by its offset."""
    instructions = list(dis.get_instructions(code))
    special_callees = {
        start_of(one) for one in instructions if one.argval in NEVER_SWITCH
    }
    points = {}
    # A trace sees an instruction with a long argument at the offset of its prefix.
    offsets = []
    for instruction in instructions:
        offsets.append(instruction.offset)
        if instruction.opname == "EXTENDED_ARG":
            continue
        condition = condition_of(instruction.opname)
        is_special = (
            condition == IF_CALLED_C and start_of(instruction) in special_callees
        )
        if condition and not is_special:
            points.update(dict.fromkeys(offsets, condition))
        offsets = []
    return points


def is_guarded(code: CodeType, offset: int) -> bool:
    return dis.opname[code.co_code[offset]] in GUARDS


def condition_of(name: str) -> str | None:
    if name in EXCEPTIONS:
        return None
    families = (family for family in CONDITIONS if name.startswith(family))
    return CONDITIONS.get(next(families, ""))


def start_of(instruction: Any) -> tuple[int, int] | None:
    """A call starts at the same column of the source as the name of its callee."""
    positions = getattr(instruction, "positions", None)
    return (positions.lineno, positions.col_offset) if positions else None
