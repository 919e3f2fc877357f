"""Keeps functions as they were at the start. gevent and eventlet replace them later."""

from _thread import _count as count_threads
from _thread import get_ident
from os import write
from sys import getprofile, gettrace, setprofile, settrace
from time import monotonic, sleep

__all__ = [
    "count_threads",
    "get_ident",
    "getprofile",
    "gettrace",
    "monotonic",
    "setprofile",
    "settrace",
    "sleep",
    "write",
]
