"""A job as its handler sees it."""

import asyncio
from collections.abc import Callable
from typing import Any, Generic, NoReturn, Self, TypeVar, cast

from ._codecs import Codec
from ._failures import fail_words, is_interruption, is_suspension
from ._lease import Lease, Leases
from ._protocol import Command, fields, text
from ._steps import Steps
from ._threads import is_running

T = TypeVar("T")


class Job(Generic[T]):
    """A job that this program holds. Its lease is renewed until done, fail or release.

    These three return at once, in any thread, and only the first of them counts. `with job:` calls
    the one that fits the way in which the block ends.
    """

    payload: T

    def __init__(self, leases: Leases, result_codec: Codec[Any], reply: list[Any]) -> None:
        _, id, self._raw, deliveries, delivery, lease, headers, self._isolation, group, *_ = reply
        self.id = text(id)
        #: The number of this attempt, from 1.
        self.deliveries: int = deliveries
        self.headers = {name: text(value) for name, value in fields(headers or []).items()}
        self.group = text(group) if group else None
        self._result_codec = result_codec
        self._lease = Lease(leases, id, delivery, lease, self.group)
        self._steps = Steps(self._lease, deliveries)

    def __repr__(self) -> str:
        return repr(self._lease)

    @property
    def steps(self) -> Steps:
        if not is_running(self._lease.link.loop):
            return cast(Steps, _StepsInThread(self._steps))
        return self._steps

    @property
    def interrupted(self) -> bool:
        """Whether the work is no longer wanted. A thread cannot be cancelled, so it asks this."""
        return self._lease.is_interrupted

    def done(self, result: Any = None) -> None:
        """Acknowledges the job, with a result for Queue.result or for its parent."""
        stored = () if result is None else ("RESULT", self._result_codec.encode(result))
        self._on_loop(self._acknowledge, stored)

    def fail(self, error: BaseException | str) -> None:
        """Uses an attempt: the job is retried with backoff, or is dead after its last one."""
        self._lease.is_given_up = True
        self._on_loop(self._lease.fail, error)

    def release(self, delay: float = 0) -> None:
        """Returns the job to its queue, without using an attempt."""
        self._lease.is_given_up = True
        self._on_loop(self._lease.release, delay)

    async def progress(self, percent: int, message: str = "") -> None:
        """Reports progress, which the console and Q.JOB show."""
        await self._lease.link.call(*self._lease.command("Q.PROGRESS", percent, "MESSAGE", message))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _trace: object) -> bool:
        if error is None:
            self.done()
        elif self._lease.failed_step and is_suspension(error):
            self._lease.fail(*self._lease.failed_step)
            return True
        elif self._steps._wait and is_suspension(error):
            self._lease.end(self._steps._wait)
            return True
        elif (worker := self._lease.holder) and not isinstance(error, KeyboardInterrupt):
            # Any other cancellation is the handler's own, and might recur forever.
            by_worker = self._lease.is_interrupted or worker.is_stopping()
            if by_worker and isinstance(error, asyncio.CancelledError):
                self.release()
            else:
                self.fail(error)
        elif is_interruption(error) and not isinstance(error, SystemExit):
            self._interrupted(error)
        else:
            self.fail(error)
        return False

    def _acknowledge(self, result: Command) -> None:
        if self._steps._wait and self._lease.is_open and not self._lease.failed_step:
            self._lease.condemn(
                f"the handler has returned although step {self._steps._wait[3]} has to wait: await"
                " the step, and do not keep its suspension from ending the handler, as `except"
                " BaseException` and return_exceptions=True do"
            )
        self._lease.end(self._lease.done_command(*result))

    def _interrupted(self, error: BaseException) -> None:
        """Releases the job, but fails it after asyncio.timeout: it might time out forever."""
        task = asyncio.current_task() if isinstance(error, asyncio.CancelledError) else None

        def outcome() -> Command:  # by now, a timeout has withdrawn its cancellation
            if task is None or task.cancelling():
                return self._lease.command("Q.FAIL", "RELEASE")
            timeout = TimeoutError("its task has timed out")
            return self._lease.command("Q.FAIL", *fail_words(timeout))

        self._lease.end(outcome, barrier=True)

    def _on_loop(self, action: Callable[[Any], None], argument: Any) -> None:
        loop = self._lease.link.loop
        if is_running(loop):
            action(argument)
        elif self._lease.is_open:
            loop.call_soon_threadsafe(action, argument)


class _StepsInThread:
    """A thread may read the attempt. It cannot await a step, which would therefore never run."""

    def __init__(self, steps: Steps) -> None:
        self._lease = steps._lease
        self.attempt = steps.attempt

    def _refuse(self, *_: object, **__: object) -> NoReturn:
        raise self._lease.condemn("steps are awaited on the event loop: use them in an `async def`")

    run = sleep = await_ = gather = gather_settled = _refuse
