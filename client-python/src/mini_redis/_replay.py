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

    def has_raised(self) -> bool:
        task = self.task
        return bool(task and task.done() and (task.cancelled() or task.exception()))

    def precedes(self, handler: asyncio.Task[Any] | None) -> bool:
        """Whether the current task goes on from here, and does not merely run beside it.

        That is so for the same task, for the handler's, and for those that these create later.
        """
        task = asyncio.current_task()
        if task and _BRANCH.get() in self.beside - {self.task, handler}:
            self.beside.add(task)
        return task in (self.task, handler) or task not in self.beside


class Failures:
    """The failures of one delivery from which the handler has not gone on yet."""

    def __init__(self) -> None:
        self._pending: dict[StepFailed, _Origin] = {}
        self._raised: list[_Origin] = []  # also of stored failures
        #: The steps that the handler has cancelled, of which a replay knows nothing.
        self.cancellations: dict[str, _Origin] = {}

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
        self._pending[failure] = self._note_failure()
        return failure

    def replayed(self, step: str, error: str) -> StepFailed:
        """Returns a stored failure for this task to raise."""
        failure = StepFailed(step, error)
        failure._is_final = True
        self._note_failure()
        return failure

    def _note_failure(self) -> _Origin:
        self._raised.append(_Origin(asyncio.current_task(), asyncio.all_tasks()))
        return self._raised[-1]

    def cancelled(self, step: str, handler: asyncio.Task[Any] | None) -> None:
        """Notes a cancellation, unless a step has failed beside it, as a TaskGroup's does again."""
        if not any(not each.precedes(handler) and each.has_raised() for each in self._raised):
            self.cancellations[step] = _Origin(asyncio.current_task(), asyncio.all_tasks())

    def cancelled_before(self, handler: asyncio.Task[Any] | None) -> list[str]:
        """The cancelled steps from which this task goes on."""
        timed_out = isinstance(sys.exception(), TimeoutError)  # 3.11's wait_for has its own task
        return [
            step for step, at in self.cancellations.items() if timed_out or at.precedes(handler)
        ]

    def left_behind(self, handler: asyncio.Task[Any] | None) -> list[StepFailed]:
        """Those that become final by a step that this task begins."""
        final = [
            failure
            for failure, origin in self._pending.items()
            if origin.precedes(handler) or contains(sys.exception(), failure)
        ]
        _BRANCH.set(asyncio.current_task())
        return final

    def caught(self) -> list[StepFailed]:
        """Those whose task has not ended with an exception."""
        return [failure for failure, origin in self._pending.items() if not origin.has_raised()]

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
