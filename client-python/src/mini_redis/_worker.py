"""Runs a handler for the jobs of a queue, by docs/reference/worker-rules.md."""

import asyncio
import contextlib
import inspect
import itertools
import os
import socket
import threading
import weakref
from collections.abc import AsyncIterator, Callable
from typing import Any, Generic, Self, TypeVar

from . import _signals
from ._codecs import describe_failure
from ._errors import DoNotRetry, QueueError, QueueShutDown, RetryLater
from ._failures import postponement
from ._health import Wait, Watchdog
from ._job import Job
from ._lease import Holder, Lease, calling_handler
from ._link import Link, closed_error, drain, registered
from ._protocol import HANDLED, LOG
from ._queue import Queue
from ._threads import fail_if_dead, is_async, user_code

T = TypeVar("T")

_CLEANUP_TIMEOUT = 5.0
#: The least time in which a handler that has stopped its own worker may finish its job.
_MIN_CALLER_GRACE = 5.0
#: Beyond its concurrency, a worker holds this many jobs that wait for a store.
_MAX_STALLED = 1000
#: The isolation level of a job that runs beside no other suspect.
_ALONE = 2
_STOPPED = "its worker has stopped"
_ALL_SLOTS_HELD = (
    "all slots are held by handlers that have not returned, although their jobs have timed out or"
    " ended: give their socket calls a timeout, and restart the process"
)

_numbers = itertools.count(1)
# Of all workers, because a crash takes the whole process.
_suspects = weakref.WeakKeyDictionary[Lease, int]()
_suspects_lock = threading.Lock()


class Worker(Generic[T]):
    """Calls `await handler(job)` for up to `concurrency` jobs at a time, and renews their leases.

    The handler's return value is the job's result. After an exception, the job is retried with the
    queue's backoff. A handler is cancelled if its job is cancelled, loses its lease or reaches its
    time limit, after `time_limit` seconds, and `grace` seconds after `stop`. A handler that is not
    async runs in a thread, and sees that as `job.interrupted`.

    The server lists the worker under `name`, by default host:pid:number. A worker runs only once:
    a second `run` or `async with` raises RuntimeError.
    """

    def __init__(
        self,
        queue: Queue[T],
        handler: Callable[[Job[T]], Any],
        *,
        concurrency: int = 10,
        grace: float = 25,
        time_limit: float | None = None,
        name: str | None = None,
    ) -> None:
        if concurrency < 1:
            raise ValueError(f"concurrency must be positive, was {concurrency}")
        self.name = name or f"{socket.gethostname()}:{os.getpid()}:{next(_numbers)}"
        self._queue = queue
        self._handler = handler
        self._is_async = is_async(handler)
        self._concurrency = concurrency
        self._grace = grace
        self._time_limit = time_limit
        self._slots = _Slots(concurrency)
        #: Each task lasts until its handler has ended, and the server has the outcome.
        self._running: dict[asyncio.Task[None], Lease] = {}
        self._unbegun: set[_Run] = set()  # those whose task has not taken its first step
        self._stoppers: set[Lease] = set()  # of the handlers that have called `stop`
        self._has_started = False
        self._link: Link | None = None
        self._is_stopped = False  # by `stop`, in any thread
        self._is_ending = False  # for any reason
        self._wake_up = asyncio.Event()
        self._refusal: QueueError | None = None
        self._on_signal: Callable[[], object] | None = None
        self._awaits_jobs = False  # whether the next fetch waits for a running job to end
        self._fetches = 0
        self._is_cancelled: Callable[[], bool] = lambda: False
        self._watchdog = Watchdog(f"worker {self.name} of {queue.name}", self._current_wait)

    @property
    def fetch_failure(self) -> QueueError | None:
        """Why the worker cannot take jobs at present, for a health check in any thread, or None.

        The server is away or refuses the command, or for ten seconds all slots have been held by
        handlers that ignore their interruption, or fetching has stopped. The worker keeps trying.
        """
        link = self._queue._link
        outage = link.failure("Q.GET", "Q.CREATE", "Q.CHECK") if link else None
        return outage or self._refusal or self._watchdog.failure

    def _current_wait(self) -> Wait | None:
        """What must happen next; None if the worker is busy with jobs, or is stopping."""
        leases = self._running.values()
        for work in [work for lease in leases for work in lease.work]:
            fail_if_dead(work)
        active = [lease for lease in leases if lease.holder in self._slots.wanted]
        aborted = sum(lease.is_interrupted for lease in active)
        if self._is_stopping():
            return None
        if aborted >= self._concurrency:
            return _ALL_SLOTS_HELD, self._fetches
        if len(leases) - _MAX_STALLED >= self._concurrency:
            return "the server refuses too many steps or results", self._fetches
        if self._awaits_jobs:
            return None
        return "fetching has stopped, or the server does not answer", self._fetches

    async def run(self) -> None:
        """Works until `stop`, or until the queue is shut down and drained.

        It outlasts outages and refusals: see `fetch_failure`. Cancelling it cancels the handlers at
        once, and returns their jobs to the queue. So does closing the queue, after which it raises
        QueueConnectionError, unless `stop` came first.
        """
        self._claim()
        await self._work()

    def _claim(self) -> None:
        if self._has_started:
            raise RuntimeError(f"worker {self.name} has already been started: create a new Worker")
        self._has_started = True

    async def _work(self) -> None:
        if task := asyncio.current_task():
            earlier = task.cancelling()
            self._is_cancelled = lambda: task.cancelling() > earlier
        try:
            if not self._is_stopped:
                link = self._link = self._queue._connect()
                with registered(self._queue._leases.workers):
                    await self._supervise(link)
        finally:
            if self._on_signal:  # last, or a signal would end the process before jobs are returned
                _signals.forget(self._on_signal)
                self._on_signal = None

    async def _supervise(self, link: Link) -> None:
        fetcher = asyncio.create_task(self._fetch(link))
        for end in (fetcher, link.closing):
            end.add_done_callback(self._wake)
        self._watchdog.start()
        try:
            if not self._is_stopped:  # by a thread or a signal that did not see the link yet
                await self._wake_up.wait()
            self._is_ending = True
            error = fetcher.exception() if fetcher.done() and not fetcher.cancelled() else None
            if link.closing.done() and not self._is_stopped:
                error = error or closed_error()
            self._note_failure(error)
            fetcher.cancel()
            start = link.loop.time()
            await asyncio.wait([fetcher], timeout=min(self._grace, _CLEANUP_TIMEOUT))
            if self._running:
                await asyncio.wait(self._running, timeout=start + self._grace - link.loop.time())
            await self._await_callers(start + _MIN_CALLER_GRACE - link.loop.time())
        finally:
            self._is_ending = True
            fetcher.cancel()
            link.closing.remove_done_callback(self._wake)
            self._watchdog.stop()
            await self._abandon_handlers(link, fetcher)
        if error:
            raise error

    def _wake(self, _: object = None) -> None:
        self._wake_up.set()

    async def _await_callers(self, timeout: float) -> None:
        """Lets the handlers finish that have stopped this worker, and abandons the others."""
        callers = self._stoppers | self._queue._leases.closers
        tasks = [task for task, lease in self._running.items() if lease in callers]
        if tasks and timeout > 0:
            self._abandon([lease for lease in self._running.values() if lease not in callers])
            await asyncio.wait(tasks, timeout=timeout)

    def _abandon(self, leases: list[Lease]) -> None:
        for lease in leases:
            if lease.millis or lease.holder not in self._unbegun:  # otherwise it would be lost
                lease.abandon(_STOPPED)

    async def _abandon_handlers(self, link: Link, fetcher: asyncio.Task[None]) -> None:
        leases = list(self._running.values())
        self._abandon(leases)
        try:
            async with _at_most(_CLEANUP_TIMEOUT):
                await asyncio.wait([fetcher])
                while self._running:
                    await asyncio.wait(self._running)
        finally:
            for task, lease in self._running.items():
                lease.interrupt(_STOPPED)
                lease.release()
                task.cancel()
        async with _at_most(_CLEANUP_TIMEOUT):
            await drain({lease.ended for lease in leases})
            await drain(link.chores)
            return
        LOG.warning("the worker of %s stops with unsent acknowledgements", self._queue.name)

    def stop(self) -> None:
        """Starts no more handlers, and returns the jobs that have not started to the queue.

        It does not wait, so a handler may call it, in any thread. `run` returns when the running
        jobs have ended, or after `grace`. A handler that calls it has at least five seconds to
        finish its job.
        """
        if caller := calling_handler():
            self._stoppers.add(caller)
        self._is_stopped = True
        if self._link:
            with contextlib.suppress(RuntimeError):  # the event loop is closed
                self._link.loop.call_soon_threadsafe(self._wake)

    def _is_stopping(self) -> bool:
        """For any thread. It is true from the first moment, before the worker's tasks notice."""
        return self._is_stopped or self._is_ending or self._is_aborting()

    def _is_aborting(self) -> bool:
        """Whether its handlers are cancelled at once, without a grace period."""
        return self._is_cancelled() or (self._link is not None and self._link.closing.done())

    def _must_return(self, lease: Lease) -> bool:
        """Whether a job goes back instead of starting. Without a lease, it would be lost."""
        return lease.millis > 0 and self._is_stopping()

    def stop_on_signals(self) -> Self:
        """Makes SIGTERM and Ctrl-C call `stop`, of each worker that has asked for that.

        For a coroutine in the main thread.
        """
        if self._on_signal is None:
            _signals.listen(self.stop)
            self._on_signal = self.stop
        return self

    async def __aenter__(self) -> Self:
        """Runs the worker in the background until the block ends."""
        self._claim()
        self._entered_by = calling_handler()
        self._background = asyncio.create_task(self._work())
        self._background.add_done_callback(
            lambda task: self._note_failure(
                asyncio.CancelledError() if task.cancelled() else task.exception()
            )
        )
        return self

    async def __aexit__(self, *_: object) -> None:
        """Stops it and waits, unless a handler ends another's block, as through an exit stack."""
        self.stop()
        if calling_handler() in (None, self._entered_by):
            await self._background

    def _note_failure(self, error: BaseException | None) -> None:
        message = f"the worker of {self._queue.name} has stopped: {error!r}"
        if error and not self._is_stopped and message != str(self._refusal):
            self._refusal = QueueError(message)
            LOG.error("%s", message)

    async def _fetch(self, link: Link) -> None:
        pause = 0.05
        while not self._is_stopping():
            self._slots.changed.clear()
            taken = max(len(self._slots.wanted), len(self._running) - _MAX_STALLED)
            if taken >= self._concurrency:
                await self._await_jobs()
                continue
            self._fetches += 1
            was_idle = not self._running and not link.chores
            try:
                jobs = await self._queue._fetch(self._concurrency - taken, True, self.name)
            except QueueShutDown:
                if was_idle:
                    return
                if self._running:  # they may fail, and need a retry
                    await self._await_jobs()
                await drain(link.chores)
            except QueueError as error:
                if self._is_stopping():
                    return
                if str(error) != str(self._refusal):
                    LOG.error("cannot fetch jobs from %s, retrying: %s", self._queue.name, error)
                self._refusal = error
                await asyncio.sleep(pause := min(2 * pause, 2))
            else:
                self._refusal, pause = None, 0.05
                for job in reversed(jobs) if self._is_stopping() else jobs:
                    self._start(job)

    async def _await_jobs(self) -> None:
        self._awaits_jobs = True
        try:
            await self._slots.changed.wait()
        finally:
            self._awaits_jobs = False

    def _start(self, job: Job[T]) -> None:
        lease = job._lease
        if self._must_return(lease):
            lease.release()
        elif job._isolation and lease.millis and not _admit_suspect(lease, job._isolation):
            lease.release(1)
        else:
            run = lease.holder = _Run(self._slots, self._is_aborting, self._is_cancelled)

            self._unbegun.add(run)

            def ended(task: asyncio.Task[None]) -> None:
                del self._running[task]
                run.end()
                if run in self._unbegun:  # it was cancelled before its first step
                    self._unbegun.remove(run)
                    if not lease.millis and not lease.is_interrupted:
                        return self._start(job)
                lease.release()

            task = asyncio.create_task(self._run(job, run), name=repr(job))
            task.add_done_callback(ended)
            self._running[task] = lease

    async def _run(self, job: Job[T], run: "_Run") -> None:
        lease, timer = job._lease, None
        self._unbegun.remove(run)
        try:
            run.task = run.outer_task = job._steps._handler = asyncio.current_task()
            await run.resume()
            # If the event loop was blocked meanwhile, the job may be running elsewhere.
            if not (lease.is_interrupted or lease.may_have_expired() or self._must_return(lease)):
                if self._time_limit is not None:
                    limit = f"its time limit of {self._time_limit} s"
                    timer = lease.link.loop.call_later(self._time_limit, lease.time_out, limit)
                await self._handle(job)
        except asyncio.CancelledError:
            pass
        run.task = None
        HANDLED.set(None)  # the lease refers to this task, and a cycle would wait for the collector
        lease.release()  # unless it has an outcome
        await lease.idle()  # a thread keeps its slot until it returns
        if timer:
            timer.cancel()
        run.end()
        await asyncio.wait([lease.ended])

    async def _handle(self, job: Job[T]) -> None:
        HANDLED.set(job._lease)
        try:
            with job:
                if self._is_async:
                    result = self._handler(job)
                else:
                    result = await asyncio.shield(job._lease.in_thread(self._handle_in_thread, job))
                if inspect.isawaitable(result):
                    with user_code():
                        result = await result
                _acknowledge(job, result)
        except asyncio.CancelledError:
            if not job.interrupted and not self._is_aborting():
                LOG.warning("%s was cancelled, but not by its worker", job, exc_info=True)
            raise
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:  # also SystemExit
            job.fail(type(error).__name__)  # counts only if the error could not be described
            if job._lease.is_abandoned:
                LOG.warning("the handler of %s has failed in its cleanup", job, exc_info=True)
            elif postponement(error) is None:
                LOG.warning("%s has failed in delivery %d", job, job.deliveries, exc_info=True)

    def _handle_in_thread(self, job: Job[T]) -> Any:
        if self._must_return(job._lease):  # the stop has begun while the thread was waking up
            raise RetryLater(0)
        return self._handler(job)


class _Slots:
    """The concurrency of a worker."""

    def __init__(self, count: int) -> None:
        self.free = asyncio.Semaphore(count)
        #: The jobs that have a slot, or wait for one.
        self.wanted: set[_Run] = set()
        self.changed = asyncio.Event()


class _Run(Holder):
    """A job in a worker. While it repeats a store, it leaves its slot to jobs that free memory."""

    def __init__(
        self,
        slots: _Slots,
        is_worker_aborting: Callable[[], bool],
        is_worker_cancelled: Callable[[], bool],
    ) -> None:
        #: The same as `task`, but also while the outcome is sent.
        self.outer_task: asyncio.Task[Any] | None = None
        self._is_worker_cancelled = is_worker_cancelled
        self._slots = slots
        self._is_worker_aborting = is_worker_aborting
        self._has_slot = False
        self._resuming = asyncio.Lock()
        slots.wanted.add(self)

    def interrupt(self) -> None:
        if self.task:
            self.task.cancel()

    def is_stopping(self) -> bool:
        return self._is_worker_aborting()

    def is_cancelled_with_worker(self) -> bool:
        task = self.outer_task
        return task is not None and task.cancelling() > 0 and self._is_worker_cancelled()

    def stall(self) -> None:
        if self._has_slot:
            self.end()

    async def resume(self) -> None:
        async with self._resuming:
            if self.task and not self._has_slot:
                self._slots.wanted.add(self)
                await self._slots.free.acquire()
                self._has_slot = True
                if self not in self._slots.wanted:  # it has ended meanwhile
                    self.end()

    def end(self) -> None:
        if self._has_slot:
            self._has_slot = False
            self._slots.free.release()
        self._slots.wanted.discard(self)
        self._slots.changed.set()


def _acknowledge(job: Job[Any], result: Any) -> None:
    try:
        return job.done(result)
    except Exception as error:
        reason = describe_failure(job._result_codec, error)
    raise DoNotRetry(f"cannot encode the result: {reason}")


@contextlib.asynccontextmanager
async def _at_most(seconds: float) -> AsyncIterator[None]:
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            yield


def _admit_suspect(lease: Lease, isolation: int) -> bool:
    """The server keeps apart the jobs that may have killed a worker, but only within a queue."""
    with _suspects_lock:
        others = [level for other, level in _suspects.items() if other.is_open]
        if others and max(isolation, *others) >= _ALONE:
            return False
        _suspects[lease] = isolation
    LOG.warning("%s runs again after a lost lease", lease)
    return True
