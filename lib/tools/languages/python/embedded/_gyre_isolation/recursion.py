"""Keeps Gyre's own calls from using up the program's limit for recursion."""

import sys

OWN_DEPTH = 20


def make_room_for_own_calls() -> None:
    sys.setrecursionlimit(sys.getrecursionlimit() + OWN_DEPTH)
