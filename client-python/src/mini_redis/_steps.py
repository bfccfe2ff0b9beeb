"""The named steps of a job, which the server keeps until the job is finished."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Literal, NoReturn, TypeVar, cast

from ._codecs import JSON, Codec
from ._errors import ChildFailed, DoNotRetry, QueueError, Suspension
from ._protocol import Command, PutOptions, fields, millis, option_words, text

if TYPE_CHECKING:
    from ._job import Job
    from ._queue import Queue

R = TypeVar("R")

_CHILDREN_PER_READ = 1000
_NO_VALUE = (b"", b"\0null")  # of a step of the Java client


@dataclass(frozen=True)
class ChildOutcome:
    """How a child has ended: with a result, or with the first line of its error."""

    id: str
    state: Literal["done", "dead", "cancelled", "lost"]
    result: Any = None
    error: str | None = None


class Steps:
    """Every delivery runs the handler from its beginning, and a stored step returns at once.

    `gather` and `sleep` end the handler, so that the job holds no lease while it waits.
    """

    def __init__(self, job: Job[Any]) -> None:
        self._job = job
        self._stored: dict[str, dict[str, Any]] | None = None
        self._used: set[str] = set()
        self._suspension: Command | None = None

    async def run(self, name: str, work: Callable[..., Awaitable[R] | R], *args: Any) -> R:
        """Calls `work(*args)` and stores its value as JSON, or returns the stored one.

        The first call also returns a decoded copy, so that all deliveries see the same.
        """
        step = await self._begin(name, "value")
        if step is not None:
            stored = step["value"]
        else:
            value = work(*args)
            stored = _encode(name, JSON, await value if inspect.isawaitable(value) else value)
            try:
                await self._job._call("Q.STEP", name, stored)
            except QueueError as error:
                if error.code == "ERR":
                    raise DoNotRetry(f"step {name} was refused: {error}") from error
                raise
        return cast(R, None if stored in _NO_VALUE else JSON.decode(stored))

    async def sleep(self, name: str, seconds: float) -> None:
        """Suspends the job for a time on the server's clock."""
        if await self._begin(name, "sleep") is None:
            self._suspend(self._job._command("Q.SLEEP", name, millis(seconds)))

    async def gather(
        self,
        name: str,
        queue: Queue[Any],
        payloads: Iterable[Any],
        *,
        group: str | None = None,
        priority: int | None = None,
    ) -> list[Any]:
        """Puts a child for each payload, only once, and returns their results in that order.

        Raises ChildFailed if a child is dead, cancelled or lost.
        """
        children = await self.gather_settled(name, queue, payloads, group=group, priority=priority)
        failed = [child for child in children if child.state != "done"]
        if failed:
            raise ChildFailed(
                f"{len(failed)} of {len(children)} children of step {name} have failed; job"
                f" {failed[0].id} of queue {queue.name} is {failed[0].state}: {failed[0].error}"
            )
        return [child.result for child in children]

    async def gather_settled(
        self,
        name: str,
        queue: Queue[Any],
        payloads: Iterable[Any],
        *,
        group: str | None = None,
        priority: int | None = None,
    ) -> list[ChildOutcome]:
        """Like `gather`, but returns how each child has ended."""
        step = await self._begin(name, "gather")
        if step is None or step["retries"]:
            values = [_encode(name, queue.codec, payload) for payload in payloads]
            if step is None and not values:
                return []
            await queue._declare(queue._connect())
            options = option_words({"group": group, "priority": priority}, PutOptions)
            into = ("INTO", queue.name, *options, "VALUES", len(values), *values)
            self._suspend((*self._job._command("Q.GATHER", name), *into))
        return [
            _outcome(child, queue.result_codec)
            for start in range(0, step["children"], _CHILDREN_PER_READ)
            for child in await self._job._call("Q.STEPS", name, start, _CHILDREN_PER_READ)
        ]

    async def _begin(self, name: str, kind: str) -> dict[str, Any] | None:
        """Returns what an earlier delivery has stored for a step."""
        if self._suspension:
            raise Suspension
        if name in self._used:
            raise DoNotRetry(f"two steps have the name {name}: give each its own")
        self._used.add(name)
        if self._stored is None:
            steps = map(fields, await self._job._call("Q.STEPS"))
            self._stored = {text(step["name"]): step for step in steps}
        step = self._stored.get(name)
        if step is not None and text(step["type"]) != kind:
            raise ValueError(
                f"step {name} was stored as a {text(step['type'])}: give it a new name"
            )
        return step

    def _suspend(self, command: Command) -> NoReturn:
        """The command is sent once the handler has ended, so that deliveries never overlap."""
        self._suspension = self._suspension or command
        raise Suspension


def _encode(step: str, codec: Codec[Any], value: Any) -> bytes:
    try:
        return codec.encode(value)
    except Exception as error:
        raise DoNotRetry(f"cannot encode a value of step {step}: {error}") from error


def _outcome(reply: list[Any], codec: Codec[Any]) -> ChildOutcome:
    child, state, value = reply
    if state != b"done":
        return ChildOutcome(
            text(child), cast(Any, text(state)), error=text(value) if value else None
        )
    absent = value is None or (not value and codec is JSON)
    return ChildOutcome(text(child), "done", None if absent else codec.decode(value))
