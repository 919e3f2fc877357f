"""Tells the user's files from those of Python, of installed packages and of Gyre."""

from __future__ import annotations

import os

LIBRARIES = (os.path.dirname(os.__file__) + os.sep, os.path.dirname(__file__), "<")

own_files: dict[str, bool] = {}


def is_own(file: str) -> bool:
    if file not in own_files:
        is_installed = "site-packages" in file or "dist-packages" in file
        own_files[file] = not is_installed and not file.startswith(LIBRARIES)
    return own_files[file]
