"""What makes a replay of a handler take the same path as its first run."""

import asyncio
import bisect
import sys
from collections.abc import Iterable
from contextvars import ContextVar
from typing import Any, NamedTuple

from ._errors import StepFailed
from ._failures import contains

_MAX_MESSAGE = 1000

#: The task that has last begun a step. A new task inherits that of its creator.
_BRANCH = ContextVar[asyncio.Task[Any] | None]("mini_redis_branch", default=None)


class _Origin(NamedTuple):
    task: asyncio.Task[Any] | None
    beside: set[asyncio.Task[Any]]


class Failures:
    """The failures of one delivery from which the handler has not gone on yet."""

    def __init__(self) -> None:
        self._pending: dict[StepFailed, _Origin] = {}

    def add(self, step: str, original: Exception) -> StepFailed:
        """Notes that the work of a step has raised in this task; returns what to raise instead."""
        if isinstance(original, StepFailed):
            error = original._error
        else:
            error = f"{type(original).__name__}: {str(original)[:_MAX_MESSAGE]}"
        failure = StepFailed(step, error.encode(errors="replace").decode())
        failure._original = original
        for inner in [each for each in self._pending if contains(original, each)]:
            del self._pending[inner]  # the new failure stands for it
        self._pending[failure] = _Origin(asyncio.current_task(), asyncio.all_tasks())
        return failure

    def left_behind(self, handler: asyncio.Task[Any] | None) -> list[StepFailed]:
        """Those that become final by a step that this task begins.

        That is so in the task that has failed, in the handler's, in those that these create later,
        and in any that is handling the failure. Other tasks merely run beside it.
        """
        task, creator = asyncio.current_task(), _BRANCH.get()
        _BRANCH.set(task)

        def follows(origin: _Origin) -> bool:
            if task not in origin.beside and creator in origin.beside - {origin.task, handler}:
                origin.beside.update([task] if task else [])
            return task in (origin.task, handler) or task not in origin.beside

        return [
            failure
            for failure, origin in self._pending.items()
            if follows(origin) or contains(sys.exception(), failure)
        ]

    def caught(self) -> list[StepFailed]:
        """Those whose task has not ended with an exception."""
        return [
            failure
            for failure, (task, _) in self._pending.items()
            if not (task and task.done() and (task.cancelled() or task.exception()))
        ]

    def stored(self, failure: StepFailed) -> None:
        self._pending.pop(failure, None)


class Order:
    """Finds the steps that a deployment has added or moved before a stored one."""

    def __init__(self, stored: Iterable[str] = ()) -> None:
        self._positions = {name: position for position, name in enumerate(stored)}
        self._passed: list[tuple[int, str]] = []  # by position; new steps come after all

    def is_last(self, name: str) -> bool:
        return self._positions[name] == max(self._positions.values())

    def passed(self, name: str) -> None:
        position = self._positions.get(name, len(self._positions))
        bisect.insort(self._passed, (position, name), key=lambda each: each[0])

    def reach(self, name: str) -> list[str]:
        """Returns the passed steps that the server must move before a stored one."""
        position = self._positions[name]
        later = bisect.bisect(self._passed, position, key=lambda each: each[0])
        moved = [each for _, each in self._passed[later:]]
        self._passed[later:] = [(position, each) for each in moved]
        self._positions.update({each: position for each in moved if each in self._positions})
        return moved
