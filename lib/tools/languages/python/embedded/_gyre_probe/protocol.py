"""Answers Gyre's requests. languages/shared/probe.ts describes the protocol."""

from __future__ import annotations

import gc
import os

from _gyre_isolation import log, originals

from .report import report

MARK = "gyre-probe\t"
POLL_MS = 500


def watch(path: str) -> None:
    done = 0
    while True:
        originals.sleep(POLL_MS / 1000)
        requests = os.stat(path).st_size
        # Any other pipe may lead to a launcher that passes the report on.
        if requests > done and not log.is_stdout():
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
    originals.write(log.STDERR, os.fsencode(MARK + "\t".join(map(str, fields)) + "\n"))
