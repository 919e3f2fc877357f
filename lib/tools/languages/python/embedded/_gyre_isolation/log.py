"""Tells where stderr leads, so that no report ends up among the program's data.

The program may redirect its stderr, or read that of a child, which loads Gyre's code
as well. So the first Python process of a node notes its stderr for all later ones.
"""

from __future__ import annotations

import os
import stat

STDOUT, STDERR = 1, 2
# Windows gives this number to all pipes.
UNKNOWN_INODE = 0


def find_pipe(descriptor: int) -> int | None:
    """Returns the inode of a pipe or socket, and None for anything else."""
    try:
        status = os.fstat(descriptor)
    except OSError:
        return None
    is_pipe = stat.S_ISFIFO(status.st_mode) or stat.S_ISSOCK(status.st_mode)
    return status.st_ino if is_pipe else None


first_pipe = os.environ.setdefault("GYRE_STDERR", str(find_pipe(STDERR)))


def is_stdout() -> bool:
    pipe = find_pipe(STDERR)
    return pipe not in (None, UNKNOWN_INODE) and pipe == find_pipe(STDOUT)


def leads_to_gyre() -> bool:
    pipe = find_pipe(STDERR)
    return pipe is not None and str(pipe) == first_pipe and not is_stdout()
