"""Answers Gyre's requests. languages/shared/probe.ts describes the protocol."""

from __future__ import annotations

import gc
import os
from time import sleep  # gevent later replaces the function in its module.

from .report import report

MARK = "gyre-probe\t"
POLL_MS = 500


def watch(path: str) -> None:
    done = 0
    while True:
        sleep(POLL_MS / 1000)
        requests = os.stat(path).st_size
        if requests > done:
            try:
                answer()
                done = requests
            except Exception as error:
                # The loop tries again, as a thread may have disturbed the walk.
                message = " ".join(str(error).split())
                write(["failed", f"{type(error).__name__}: {message}"])


def answer() -> None:
    gc.collect()
    # A collection would run finalizers in the middle of a copy.
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        lines = report()
    finally:
        if was_enabled:
            gc.enable()
    for fields in lines:
        write(fields)
    write(["end", "Python"])


def write(fields: list[object]) -> None:
    os.write(2, os.fsencode(MARK + "\t".join(map(str, fields)) + "\n"))
