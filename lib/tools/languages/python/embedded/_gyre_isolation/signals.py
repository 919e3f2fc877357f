"""Recognizes programs whose signal handlers can interrupt Gyre's code."""

import _signal  # type: ignore[import-not-found]

# These signals come only when a node ends.
ENDING = ("SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT")


def handles_recurring_signal() -> bool:
    ending = {getattr(_signal, name, None) for name in ENDING}
    others = (one for one in range(1, _signal.NSIG) if one not in ending)
    return any(callable(_signal.getsignal(one)) for one in others)
