"""Runs a handler for the jobs of a queue."""

import asyncio
import inspect
import signal
from collections.abc import Callable
from typing import Any, Generic, Self, TypeVar

from ._errors import DoNotRetry, QueueShutDown, RetryLater
from ._job import Job
from ._link import drain
from ._protocol import IN_HANDLER, LOG
from ._queue import Queue

T = TypeVar("T")

_CLEANUP_TIMEOUT = 5.0


class Worker(Generic[T]):
    """Calls `await handler(job)` for up to `concurrency` jobs at a time, and renews their leases.

    The handler's return value is the job's result. After an exception, the job is retried with the
    queue's backoff. A handler is cancelled if its job is cancelled or loses its lease, after
    `time_limit` seconds, and `grace` seconds after `stop`.
    """

    def __init__(
        self,
        queue: Queue[T],
        handler: Callable[[Job[T]], Any],
        *,
        concurrency: int = 10,
        grace: float = 25,
        time_limit: float | None = None,
    ) -> None:
        if concurrency < 1:
            raise ValueError(f"concurrency must be positive, was {concurrency}")
        self._queue = queue
        self._handler = handler
        self._concurrency = concurrency
        self._grace = grace
        self._time_limit = time_limit
        self._running: dict[asyncio.Task[None], Job[T]] = {}
        self._stopping = asyncio.Event()

    async def run(self) -> None:
        """Works until `stop`, or until the queue is shut down and drained.

        It waits for a server that is away, and raises what a server refuses, such as NOPERM.
        Cancelling it cancels the handlers at once, and returns their jobs to the queue.
        """
        link = self._queue._connect()
        fetcher = asyncio.create_task(self._fetch())
        stopped = asyncio.create_task(self._stopping.wait())
        try:
            await asyncio.wait([fetcher, stopped], return_when=asyncio.FIRST_COMPLETED)
            fetcher.cancel()
            await asyncio.wait([fetcher])
            if self._running:
                await asyncio.wait(self._running, timeout=self._grace)
        finally:
            fetcher.cancel()
            stopped.cancel()
            for task in self._running:
                task.cancel()
            try:
                await asyncio.wait([fetcher, *self._running], timeout=_CLEANUP_TIMEOUT)
            finally:
                for job in self._running.values():
                    job.release()
            try:
                async with asyncio.timeout(_CLEANUP_TIMEOUT):
                    await drain(link.chores)
            except TimeoutError:
                LOG.warning("the worker of %s stops with unsent acknowledgements", self._queue.name)
        if not fetcher.cancelled():
            fetcher.result()
        self._queue._raise_refusal()

    def stop(self) -> None:
        """Takes no more jobs. `run` returns when the running ones have ended, or after `grace`."""
        self._stopping.set()

    def stop_on_signals(self) -> Self:
        """Makes SIGTERM and Ctrl-C call `stop`. For a coroutine in the main thread."""
        loop = asyncio.get_running_loop()
        for number in (signal.SIGTERM, signal.SIGINT):
            try:
                loop.add_signal_handler(number, self.stop)
            except NotImplementedError:  # on Windows
                signal.signal(number, lambda *_: loop.call_soon_threadsafe(self.stop))
        return self

    async def __aenter__(self) -> Self:
        """Runs the worker in the background until the block ends."""
        self._background = asyncio.create_task(self.run())
        self._background.add_done_callback(self._log_failure)
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()
        await self._background

    def _log_failure(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled() and task.exception():
            LOG.error("the worker of %s has stopped: %r", self._queue.name, task.exception())

    async def _fetch(self) -> None:
        while True:
            self._queue._raise_refusal()
            free = self._concurrency - len(self._running)
            if not free:
                await asyncio.wait(self._running, return_when=asyncio.FIRST_COMPLETED)
                continue
            chores = self._queue._connect().chores
            was_idle = not self._running and not chores
            try:
                jobs = await self._queue._fetch(free, blocking=True)
            except QueueShutDown:
                if was_idle:
                    return
                if self._running:  # they may fail, and need a retry
                    await asyncio.wait(self._running, return_when=asyncio.FIRST_COMPLETED)
                await drain(chores)
                continue
            if self._stopping.is_set():
                for job in reversed(jobs):
                    job.release()
                return
            for job in jobs:
                task = asyncio.create_task(self._handle(job), name=repr(job))
                task.add_done_callback(self._ended)
                job._on_lost = task.cancel
                self._running[task] = job

    def _ended(self, task: asyncio.Task[None]) -> None:
        self._running.pop(task).release()  # in case it was cancelled before it began

    async def _handle(self, job: Job[T]) -> None:
        IN_HANDLER.set(True)
        try:
            with job:
                async with asyncio.timeout(self._time_limit):
                    result = self._handler(job)
                    if inspect.isawaitable(result):
                        result = await result
                if not job.steps._suspension:
                    try:
                        job.done(result)
                    except Exception as error:
                        raise DoNotRetry(f"cannot encode the result: {error}") from error
        except RetryLater:
            pass
        except Exception:
            LOG.warning("%s has failed in delivery %d", job, job.deliveries, exc_info=True)
