"""A delivery on the server: its renewal, what it stores, and its outcome.

Finished work is never dropped. The lease is renewed until the server has the outcome, which is
sent only after the steps that still run, and a store that is refused for now is repeated. That ends
when the store succeeds, when the lease is lost, or with a dead job at the time limit or at the end
of the worker. docs/reference/worker-rules.md has the rules.
"""

import asyncio
import contextlib
import functools
import math
import random
from collections.abc import Callable, Container
from typing import Any, NamedTuple, TypeVar

import redis

from ._errors import (
    DoNotRetry,
    NotLeased,
    QueueConnectionError,
    QueueError,
    QueueShutDown,
    StepCancelled,
    escape,
)
from ._failures import fail_words, postponement, release_words
from ._link import Link
from ._protocol import HANDLED, LOG, Command, text
from ._threads import stack_of

R = TypeVar("R")

_CHECK_INTERVAL = 0.25
#: A handler fails this long before a time limit that ends its lease, to store its stack in time.
_REPORT_MILLIS = 500
_OWN_LIMIT = "the TIMELIMIT of its job or queue"
_TIME_LIMIT = "the job has reached its time limit"


class FailedStep(NamedTuple):
    """A step that has ended its delivery without a stored outcome."""

    error: BaseException
    name: str


class Holder:
    """Whoever runs a job. A worker overrides these methods."""

    #: The task of the handler, while that runs.
    task: asyncio.Task[Any] | None = None

    def interrupt(self) -> None:
        """The job's work is no longer wanted."""

    def is_stopping(self) -> bool:
        """Whether the worker itself is being cancelled, or its queue closed."""
        return False

    def is_cancelled_with_worker(self) -> bool:
        """Whether its task is cancelled along with the worker's, as when asyncio.run ends."""
        return False

    def stall(self) -> None:
        """The job waits for the server to accept a command."""

    async def resume(self) -> None:
        """Waits until a job that has stalled may go on."""


class Leases:
    """The leases that a queue holds over one link. It asks whether they are still wanted."""

    def __init__(self, queue: str, link: Link) -> None:
        self.queue = queue
        self.link = link
        self.held: dict[Lease, None] = {}  # in the order of their delivery
        #: Of an outcome that no worker is responsible for.
        self.refusal: Exception | None = None
        #: One for each running worker.
        self.workers: set[asyncio.Future[None]] = set()
        #: The leases of the handlers that have closed the queue.
        self.closers: set[Lease] = set()
        self._watching = False
        self._next_batch: list[Lease] = []

    def give_back(self, but: Container["Lease"] = ()) -> None:
        """Returns the jobs that have no outcome to the queue, and interrupts their handlers."""
        for lease in reversed(list(self.held)):
            if lease not in but:
                lease.release()
                lease.abandon("its queue was closed")

    def add(self, lease: "Lease") -> None:
        self.held[lease] = None
        if not self._watching:
            self._watching = True
            self.link.background(self._watch)

    def acknowledge(self, lease: "Lease") -> None:
        """Sends one Q.DONE for all jobs that end without a result in this turn of the loop."""
        batch = self._next_batch
        if not batch:
            self.link.background(lambda: self._send_batch(batch))
        batch.append(lease)

    async def _send_batch(self, batch: list["Lease"]) -> None:
        """Makes one attempt. An error may concern any of the jobs, so each then goes on alone."""
        if batch is self._next_batch:  # it starts again if it is cancelled
            self._next_batch = []
        if len(batch) == 1:
            return await batch[0].finish(batch[0].done_command())
        ready = [lease for lease in batch if lease.has_nothing_pending()]
        ids, deliveries = [lease.id for lease in ready], [lease.delivery for lease in ready]
        command = ("Q.DONE", self.queue, *ids, "DELIVERY", *deliveries, "REPEATABLE")
        for lease in ready:
            lease.is_sending = True
        try:
            if ready:
                await self.link.call(*command, patience=0)
        except Exception:
            ready = []
        for lease in ready:
            lease.drop()
        for lease in batch:
            lease.is_sending = False
            if not lease.ended.done():
                self.link.background(functools.partial(lease.finish, lease.done_command()))

    async def _watch(self) -> None:
        has_warned = False
        while earlier := list(self.held):
            await asyncio.sleep(_CHECK_INTERVAL)
            try:
                await self.check([lease for lease in earlier if lease in self.held])
            except Exception as error:
                if not has_warned:
                    has_warned = True
                    LOG.error("the jobs of queue %s cannot be checked: %s", self.queue, error)
        self._watching = False

    async def check(self, leases: list["Lease"]) -> None:
        if words := [word for lease in leases for word in (lease.id, lease.delivery)]:
            for lease, state in zip(leases, await self.link.call("Q.CHECK", self.queue, *words)):
                if state == b"overtime":
                    lease.time_out(_OWN_LIMIT)
                elif state == b"lost":
                    lease.lose()


class Lease:
    """One delivery. With a duration of 0, the job was finished by it, and nothing is sent."""

    def __init__(
        self, leases: Leases, id: bytes, delivery: int, millis: int, group: str | None
    ) -> None:
        self.queue = leases.queue
        self.group = group
        self.id = id
        self.delivery = delivery
        self.millis = millis
        self.link = leases.link
        self.holder: Holder | None = None
        #: Whether its outcome is undecided.
        self.is_open = True
        #: Whether the program has failed or released the job. Any thread sets it, without delay.
        self.is_given_up = False
        self._is_interrupted = False
        self._is_abandoned = False
        #: Done when the server has the outcome, or the lease is lost.
        self.ended = self.link.loop.create_future()
        #: The steps and threads that are running.
        self.work: set[asyncio.Future[Any]] = set()
        self._stores: set[asyncio.Future[Any]] = set()
        self._leases = leases
        self._renewed = self.link.loop.time()
        self._timer: asyncio.TimerHandle | None = None
        #: Why the job is dead, however its handler ends.
        self.fatal: DoNotRetry | None = None
        self.failed_step: FailedStep | None = None
        self._no_time = self.link.loop.create_future()  # with the reason not to repeat a store
        self._unwanted = self.link.loop.create_future()  # the outcome no longer waits for work
        self._sent: asyncio.Future[None] | None = None  # what later commands of the queue wait for
        #: Whether its outcome is on the way, so that the server may know no lease.
        self.is_sending = False
        if millis:
            leases.add(self)
            self._renew_later()
        else:
            self.drop()

    def __repr__(self) -> str:
        return escape(f"job {text(self.id)} of queue {self.queue}")

    @property
    def is_interrupted(self) -> bool:
        return self._is_interrupted or self.is_abandoned

    @property
    def is_abandoned(self) -> bool:
        """Whether the end of its worker has cancelled the handler, even before `abandon`."""
        return self._is_abandoned or bool(self.holder and self.holder.is_cancelled_with_worker())

    def command(self, name: str, *words: Any) -> Command:
        return (name, self.queue, self.id, *words, "DELIVERY", self.delivery)

    def done_command(self, *result: Any) -> Command:
        return (*self.command("Q.DONE", *result), "REPEATABLE")

    def has_nothing_pending(self) -> bool:
        """Whether `finish` would send an acknowledgement at once, and unchanged."""
        return not any((self.work, self._stores, self.failed_step, self.fatal, self.ended.done()))

    def may_have_expired(self) -> bool:
        return 0 < self.millis <= 1000 * (self.link.loop.time() - self._renewed)

    def track(self, work: asyncio.Future[R]) -> asyncio.Future[R]:
        """Makes the outcome wait for it."""
        return _keep_until_done(self.work, work)

    def in_thread(self, function: Callable[..., Any], *args: Any) -> asyncio.Future[Any]:
        def has_failed() -> bool:
            return self.is_given_up or self.is_interrupted

        owner = (self.holder and self.holder.task) or self.ended
        return self.track(
            self.link.threads.run(function, *args, has_failed=has_failed, owner=owner)
        )

    async def idle(self) -> None:
        while self.work:
            await asyncio.wait(self.work)

    async def wait_while_wanted(self, work: asyncio.Future[Any]) -> None:
        """Waits for the work, or raises CancelledError when a worker interrupts the job.

        Cancelling the handler is not enough: a step can outlive it, as after a sibling's failure.
        """
        ends = [work, self._unwanted] if self.holder else [work]
        await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)
        if not work.done():
            raise asyncio.CancelledError

    def condemn(self, reason: str) -> DoNotRetry:
        """Makes the job dead when its handler ends, even if that catches the returned exception."""
        error = DoNotRetry(escape(reason))
        self.fatal = self.fatal or error
        return error

    def fail_step(self, name: str, error: BaseException) -> None:
        """Fails the delivery when its handler ends, whatever that catches or returns.

        The first failure counts. A cancellation yields to any other failure, also to that of the
        handler, since a TaskGroup cancels its other tasks whenever one fails.
        """
        first = self.failed_step
        if first is None or (_is_cancellation(first.error) and not _is_cancellation(error)):
            self.failed_step = FailedStep(error, name)
            if postponement(error) is None:
                LOG.warning("%s has failed in step %s", self, escape(name), exc_info=error)

    async def call(self, subject: str, command: Command) -> Any:
        """Sends a command of a running handler. A cancellation of the caller does not stop it."""
        task = self.link.loop.create_task(self._repeat(subject, command))
        reply = await asyncio.shield(_keep_until_done(self._stores, self.track(task)))
        if self.holder:
            await self.holder.resume()
        return reply

    def end(self, command: Command | Callable[[], Command], barrier: bool = False) -> None:
        """Sends the outcome in the background. Only the first one counts.

        A job whose worker has abandoned it is released, whatever its handler raises or returns.
        """
        if self.is_open:
            if self.is_abandoned:
                command, barrier = self.command("Q.FAIL", "RELEASE"), True
            self.is_open = False
            if not self.work:
                self._sent = self.link.expect(barrier)
            if command == self.done_command():
                self._leases.acknowledge(self)
            else:
                self.link.background(lambda: self.finish(command))

    def fail(
        self, error: BaseException | str, step: str | None = None, summary: str | None = None
    ) -> None:
        words = fail_words(error, step, summary)
        self.end(self.command("Q.FAIL", *words), barrier=words[0] == "RELEASE")

    def release(self, delay: float = 0) -> None:
        self.end(self.command("Q.FAIL", *release_words(delay)), barrier=True)

    def time_out(self, limit: str) -> None:
        """Fails the job before its handler ends, since that may ignore the interruption."""
        if self.is_open:
            handler = [self.holder.task] if self.holder and self.holder.task else []
            stack = "".join(map(stack_of, [*handler, *self.work]))
            LOG.warning("%s has exceeded %s\n%s", self, limit, stack.rstrip())
            self.failed_step = None
            self.fail(f"TimeoutError: the handler exceeded {limit}\n{stack}")
        self.interrupt(_TIME_LIMIT)

    def interrupt(self, reason: str) -> None:
        """Stops the handler, and gives each store one more attempt."""
        _resolve(self._no_time, reason)
        _resolve(self._unwanted)
        if not self._is_interrupted:
            self._is_interrupted = True
            if self.holder:
                self.holder.interrupt()

    def abandon(self, reason: str) -> None:
        """Interrupts the handler, and releases the job however that ends."""
        self._is_abandoned = True
        self.interrupt(reason)

    def lose(self) -> None:
        if not self.ended.done() and not self.is_sending:
            LOG.warning("%s was cancelled, or has lost its lease", self)
            self.drop()
            self.interrupt("the lease is lost")

    def drop(self) -> None:
        """Ends the delivery without sending anything."""
        self.is_open = False
        self._leases.held.pop(self, None)
        if self._timer:
            self._timer.cancel()
        _resolve(self._sent)
        _resolve(self.ended)

    async def finish(self, outcome: Command | Callable[[], Command]) -> None:
        command = outcome() if callable(outcome) else outcome
        while self.work and not self._unwanted.done():
            await asyncio.wait([*self.work, self._unwanted], return_when=asyncio.FIRST_COMPLETED)
        while self._stores:
            await asyncio.wait(self._stores)
        try:
            step = self.failed_step
            if step and (command[0] != "Q.FAIL" or not _is_cancellation(step.error)):
                command = self.command("Q.FAIL", *fail_words(*step))
            if not self.fatal:
                with contextlib.suppress(DoNotRetry):
                    await self._report(command)
            if self.fatal:
                await self._report(self.command("Q.FAIL", *fail_words(self.fatal)))
                LOG.warning("%s is dead: %s", self, self.fatal)
        except NotLeased as error:
            if command[0] == "Q.DONE":  # the others also get this reply when repeated
                LOG.warning("%s was not acknowledged and may run again: %s", self, error)
        except Exception as error:
            self.drop()  # before logging, which fails without memory
            LOG.error("%s will run again when its lease expires: %s", self, error)
        self.drop()

    async def _report(self, outcome: Command) -> None:
        if subject := {"Q.DONE": "the acknowledgement", "Q.FAIL": "the failure"}.get(outcome[0]):
            await self._repeat(subject, outcome, ends=True)
            return
        try:
            if await self._repeat(f"step {outcome[3]}", outcome, ends=True) != b"leased":
                return
        except QueueError as error:
            if isinstance(error, NotLeased):
                raise
        await self._report(self.command("Q.FAIL", "RELEASE"))  # it is not suspended

    async def _repeat(self, subject: str, command: Command, ends: bool = False) -> Any:
        """Raises NotLeased, DoNotRetry if it cannot succeed, or QueueError on shutdown."""
        attempts = 0
        while not self.ended.done():
            self.is_sending = ends
            try:
                return await self.link.call(*command, patience=0)
            except (QueueError, QueueShutDown, TypeError) as error:
                self._raise_unless_passing(subject, command, error, ends)
                if attempts % 60 == 0:
                    message = "%s repeats %s until the server takes it: %s"
                    LOG.warning(message, self, escape(subject), error)
            finally:
                self.is_sending = False
            _resolve(self._sent)
            if self.holder:
                self.holder.stall()
            attempts += 1
            pause = min(0.02 * 2 ** min(attempts, 6), 1) * random.uniform(0.5, 1)
            alarm = self.ended if self._no_time.done() else self._no_time
            await asyncio.wait([alarm], timeout=pause)
        raise NotLeased(f"NOTLEASED the delivery of {self} has ended")

    def _raise_unless_passing(
        self, subject: str, command: Command, error: Exception, ends: bool
    ) -> None:
        code = error.code if isinstance(error, QueueError) else None
        if self.link.closed:
            raise error
        if code in ("NOTLEASED", "NOQUEUE"):
            self.lose()
            raise NotLeased(str(error)) from None
        if code != "OOM" and not isinstance(error, QueueConnectionError):
            if ends and not self.holder:
                self._leases.refusal = error
            raise self.condemn(f"{subject} was refused: {error}") from None
        # Without a server, the job cannot be made dead either.
        has_replied = code == "OOM" or isinstance(error.__cause__, redis.ResponseError)
        if self._no_time.done() and has_replied and command[0] != "Q.FAIL":
            if self._no_time.result() != _TIME_LIMIT and command[0] not in ("Q.STEP", "Q.DONE"):
                raise error  # no work is lost, so another worker can go on
            reason = f"{self._no_time.result()} while {subject} was refused: {error}"
            raise self.condemn(reason) from None

    def _renew_later(self, latest: float = math.inf) -> None:
        delay = min(self.millis / 3000, latest)
        self._timer = self.link.loop.call_later(delay, self.link.background, self._renew)

    async def _renew(self) -> None:
        start, latest = self.link.loop.time(), math.inf
        try:
            left = await self.link.call(*self.command("Q.EXTEND", self.millis))
            self._renewed = start
            if left < self.millis:  # it expires at the time limit: too late to make the job dead
                delay = max(0, left / 1000 - 1)
                self.link.loop.call_later(delay, _resolve, self._no_time, _TIME_LIMIT)
                if (spare := left - min(_REPORT_MILLIS, self.millis // 10)) > 0:
                    latest = spare / 1000  # only the server's clock says when the limit is near
                elif self.is_open and self.holder:
                    self.time_out(_OWN_LIMIT)
        except QueueError as error:
            if error.code in ("NOTLEASED", "NOQUEUE"):
                with contextlib.suppress(QueueError):
                    await self._leases.check([self])  # it may be the time limit
                if not self.is_interrupted:
                    self.lose()
            else:
                LOG.error("the lease of %s cannot be renewed: %s", self, error)
        if not self.ended.done():
            self._renew_later(latest)


def calling_handler() -> Lease | None:
    """The lease of the running handler that the caller is a part of, or was started by."""
    lease: Lease | None = HANDLED.get()
    return lease if lease and lease.holder and (lease.holder.task or lease.work) else None


def _is_cancellation(error: BaseException) -> bool:
    return isinstance(error, StepCancelled)


def _resolve(future: asyncio.Future[Any] | None, value: Any = None) -> None:
    if future is not None and not future.done():
        future.set_result(value)


def _keep_until_done(
    futures: set[asyncio.Future[Any]], future: asyncio.Future[R]
) -> asyncio.Future[R]:
    def forget(_: object) -> None:
        futures.discard(future)
        if not future.cancelled():
            future.exception()  # the task that awaited it may be cancelled

    futures.add(future)
    future.add_done_callback(forget)
    return future
