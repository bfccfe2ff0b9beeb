"""A process has one handler for each signal, which all of its workers share."""

import signal
from collections.abc import Callable
from typing import Any

_listeners: list[Callable[[], object]] = []
_previous: dict[int, Any] = {}


def listen(listener: Callable[[], object]) -> None:
    """Calls it after SIGTERM or Ctrl-C. For the main thread."""
    for number in (signal.SIGTERM, signal.SIGINT):
        if (previous := signal.signal(number, _notify)) is not _notify:
            _previous[number] = previous or signal.SIG_DFL
    _listeners.append(listener)


def forget(listener: Callable[[], object]) -> None:
    """After the last listener, the signals have their earlier effect again."""
    _listeners.remove(listener)
    if not _listeners:
        for number, previous in _previous.items():
            if signal.getsignal(number) is _notify:
                signal.signal(number, previous)


def _notify(*_: object) -> None:
    for listener in list(_listeners):
        listener()
