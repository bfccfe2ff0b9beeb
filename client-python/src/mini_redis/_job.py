"""A delivery of a job: its lease, and its outcome."""

from __future__ import annotations

import asyncio
import traceback
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Generic, Self, TypeVar

from ._errors import DoNotRetry, NotLeased, QueueError, QueueShutDown, RetryLater, Suspension
from ._link import Link
from ._protocol import LOG, Command, fields, millis, text
from ._steps import Steps

if TYPE_CHECKING:
    from ._queue import Queue

T = TypeVar("T")


class Job(Generic[T]):
    """A job that this program holds. Its lease is renewed until done, fail or release.

    These three return at once, and only the first of them counts. `with job:` calls the one that
    fits the way in which the block ends.
    """

    payload: T

    def __init__(self, queue: Queue[T], link: Link, reply: list[Any]) -> None:
        _, self._id, self._raw, deliveries, self._delivery, self._lease, headers, group = reply
        self.id = text(self._id)
        #: The number of this attempt, from 1.
        self.deliveries: int = deliveries
        self.headers = {name: text(value) for name, value in fields(headers or []).items()}
        self.group = text(group) if group else None
        self.steps = Steps(self)
        self._queue = queue
        self._link = link
        self._on_lost: Callable[[], object] = lambda: None
        self._timer: asyncio.TimerHandle | None = None
        if self._lease:  # otherwise the job was finished by its delivery
            queue._held[self] = None
            self._renew_later()

    def __repr__(self) -> str:
        return f"job {self.id} of queue {self._queue.name}"

    def done(self, result: Any = None) -> None:
        """Acknowledges the job, with a result for Queue.result or for its parent."""
        stored = () if result is None else ("RESULT", self._queue.result_codec.encode(result))
        self._end((*self._command("Q.DONE", *stored), "REPEATABLE"))

    def fail(self, error: BaseException | str) -> None:
        """Uses an attempt: the job is retried with backoff, or is dead after its last one."""
        if isinstance(error, RetryLater):
            return self.release(error.delay)
        if isinstance(error, QueueError) and error.code == "OOM":
            return self.release(1)  # a full server is not the job's fault
        self._end(self._failure(error))

    def release(self, delay: float = 0) -> None:
        """Returns the job to its queue, without using an attempt."""
        later = ("DELAY", millis(delay)) if delay > 0 else ()
        self._end(self._command("Q.FAIL", "RELEASE", *later), barrier=True)

    async def progress(self, percent: int, message: str = "") -> None:
        """Reports progress, which the console and Q.JOB show."""
        await self._call("Q.PROGRESS", percent, "MESSAGE", message)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _trace: object) -> bool:
        suspension = self.steps._suspension
        if suspension and _is_suspension(error):
            self._end(suspension)
            return True
        if error is not None and is_interruption(error) and not isinstance(error, SystemExit):
            self._interrupted(error)
        elif suspension:
            self.fail(DoNotRetry("the handler has caught the BaseException that suspends its job"))
        elif error is None:
            self.done()
        else:
            self.fail(error)
        return False

    def _interrupted(self, error: BaseException) -> None:
        """Releases the job, but fails it after asyncio.timeout: it might time out forever."""
        task = asyncio.current_task() if isinstance(error, asyncio.CancelledError) else None

        async def report() -> None:  # by now, a timeout has withdrawn its cancellation
            if task is not None and not task.cancelling():
                await self._report(self._failure(TimeoutError("its task has timed out")))
            else:
                await self._report(self._command("Q.FAIL", "RELEASE"))

        if self._drop():
            self._link.spawn(report, barrier=True)

    def _command(self, name: str, *words: Any) -> Command:
        return (name, self._queue.name, self._id, *words, "DELIVERY", self._delivery)

    async def _call(self, name: str, *words: Any) -> Any:
        return await self._link.call(*self._command(name, *words))

    def _failure(self, error: BaseException | str) -> Command:
        report = str(error)
        if isinstance(error, BaseException):  # the console shows the first line as the summary
            report = f"{type(error).__name__}: {error}\n" + "".join(
                traceback.format_exception(error)
            )
        dead = ["DEAD"] if isinstance(error, DoNotRetry) else []
        return self._command("Q.FAIL", "ERROR", report.encode(errors="replace")[:8192], *dead)

    def _drop(self) -> bool:
        """Stops renewing the lease. Returns whether the job was still held."""
        if self not in self._queue._held:
            return False
        del self._queue._held[self]
        if self._timer:
            self._timer.cancel()
        return True

    def _end(self, command: Command, barrier: bool = False) -> None:
        if self._drop():
            self._link.spawn(lambda: self._report(command), barrier)

    async def _report(self, command: Command) -> None:
        suspends = command[0] in ("Q.GATHER", "Q.SLEEP")
        try:
            if await self._link.call(*command) == b"leased":  # there is nothing to wait for
                await self._report(self._command("Q.FAIL", "RELEASE"))
        except (QueueError, QueueShutDown, TypeError) as error:
            code = str(error).partition(" ")[0]
            if code in ("NOTLEASED", "NOQUEUE"):
                if command[0] == "Q.DONE":  # the others also get this reply when repeated
                    LOG.warning("%s was not acknowledged and may run again: %s", self, error)
            elif code == "OOM":
                await asyncio.sleep(1)
                await self._report(self._command("Q.FAIL", "RELEASE") if suspends else command)
            elif suspends:
                refusal = DoNotRetry(f"step {command[3]} was refused: {error}")
                LOG.warning("%s is dead: %s", self, refusal)
                await self._report(self._failure(refusal))
            else:
                LOG.error(
                    "%s was refused for %s, which will run again: %s", command[0], self, error
                )
                self._queue._refusal = error

    def _renew_later(self) -> None:
        self._timer = self._link.loop.call_later(self._lease / 3000, self._link.spawn, self._renew)

    async def _renew(self) -> None:
        try:
            if self in self._queue._held:
                await self._call("Q.EXTEND", self._lease)
                check = ("Q.CHECK", self._queue.name, self._id, self._delivery)
                if await self._link.call(*check) == [b"overtime"]:
                    raise NotLeased("it has exceeded its time limit")
        except QueueError as error:
            if isinstance(error, NotLeased) or error.code == "NOQUEUE":
                if self._drop():
                    LOG.warning("%s has lost its lease: %s", self, error)
                    self._on_lost()
            else:
                LOG.error("the lease of %s cannot be renewed: %s", self, error)
        if self in self._queue._held:
            self._renew_later()


def _is_suspension(error: BaseException | None) -> bool:
    if isinstance(error, BaseExceptionGroup):
        return error.subgroup(Suspension) is not None
    return isinstance(error, Suspension)


def is_interruption(error: BaseException) -> bool:
    """Whether this task is being stopped from outside, which says nothing about its job."""
    if isinstance(error, asyncio.CancelledError):
        task = asyncio.current_task()
        return task is None or task.cancelling() > 0
    return isinstance(error, (KeyboardInterrupt, SystemExit, GeneratorExit))
