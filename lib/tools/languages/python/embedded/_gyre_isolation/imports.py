"""Lets Gyre import standard modules although the user has files of the same names."""

from __future__ import annotations

import os
import sys

from _gyre_files import is_own

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType

STANDARD_FOLDER = os.path.dirname(os.__file__)


class StandardImports:
    """Within this context, such a name means the standard module, and else the user's.

    If no name is ambiguous, it changes nothing.
    """

    def __enter__(self) -> None:
        self.ambiguous = find_ambiguous_names()
        self.hidden = self.unload()
        if self.ambiguous:
            sys.path.insert(0, STANDARD_FOLDER)

    def __exit__(self, *error: object) -> None:
        if self.ambiguous:
            sys.path.remove(STANDARD_FOLDER)
        self.unload()
        sys.modules.update(self.hidden)

    def unload(self) -> dict[str, ModuleType]:
        """Removes the modules with ambiguous names from Python's cache."""
        names = [
            one for one in list(sys.modules) if one.split(".")[0] in self.ambiguous
        ]
        return {name: sys.modules.pop(name) for name in names}


def find_ambiguous_names() -> set[str]:
    # Python adds the script's folder to its path only after Gyre's code has started.
    # For an option such as -m, this gives the working directory, which is right, too.
    script_folder = os.path.dirname(os.path.realpath(sys.argv[0] if sys.argv else "-"))
    standard_names = list_names(STANDARD_FOLDER)
    return {
        name
        for folder in map(os.path.abspath, [*sys.path, script_folder])
        if is_own(folder + os.sep)
        for name in list_names(folder) & standard_names
        if has_module(folder, name)
    }


def list_names(folder: str) -> set[str]:
    try:
        return {os.path.splitext(entry)[0] for entry in os.listdir(folder)}
    except OSError:
        return set()  # The path may name a missing folder, or an archive.


def has_module(folder: str, name: str) -> bool:
    path = os.path.join(folder, name)
    return os.path.isfile(f"{path}.py") or os.path.isfile(f"{path}/__init__.py")
