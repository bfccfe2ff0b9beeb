"""The named steps of a job, which the server keeps until the job is finished."""

import asyncio
import contextlib
import hashlib
import inspect
import weakref
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping
from contextvars import ContextVar
from dataclasses import dataclass
from itertools import islice
from typing import Any, Literal, NoReturn, Protocol, TypeVar, Unpack, cast, overload

from ._codecs import JSON, Codec, decode_value, describe_failure
from ._errors import (
    ChildFailed,
    DoNotRetry,
    GatherTimeout,
    NotLeased,
    RetryLater,
    StepCancelled,
    StepFailed,
    StepTimeout,
    Suspension,
    UndecodableValue,
    WaitFailed,
    escape,
)
from ._failures import final_failure
from ._lease import Lease
from ._protocol import (
    LOG,
    Command,
    GatherOptions,
    check_one_for_each,
    fields,
    millis,
    option_words,
    text,
)
from ._replay import Order
from ._threads import is_async, user_code

_CHILDREN_PER_READ = 1000
_MAX_NAME_BYTES = 512

#: The steps whose work the current task belongs to, the innermost last.
_ENCLOSING = ContextVar[tuple[asyncio.Future[None], ...]]("mini_redis_steps", default=())


class ChildQueue(Protocol):
    """What a gather needs of a Queue."""

    name: str
    codec: Codec[Any]
    result_codec: Codec[Any]

    async def _restore(self) -> None: ...


R = TypeVar("R")


@dataclass(frozen=True)
class ChildOutcome:
    """How a child has ended: with a result, or with the first line of its error."""

    queue: str
    id: str
    #: A newer server may have further states.
    state: Literal["done", "dead", "cancelled", "lost", "timeout"]
    result: Any = None
    error: str | None = None


class Steps:
    """Every delivery runs the handler from its beginning, and a stored step returns at once.

    `gather`, `sleep` and `await_` end the handler, so that the job holds no lease while it waits.
    They first let the steps finish that run in other tasks. A job has one such wait at a time.
    Flows are experimental.
    """

    def __init__(self, lease: Lease, attempt: int) -> None:
        self._lease = lease
        self._attempt = attempt
        self._stored: dict[str, dict[str, Any]] | None = None
        self._loading = asyncio.Lock()
        self._used: set[str] = set()
        #: The running steps that have no outcome, because a step nested in them has none.
        self._incomplete: set[asyncio.Future[None]] = set()
        self._order = Order()
        #: Sent once the handler has ended, so that deliveries never overlap.
        self._wait: Command | None = None
        self._suspended = False
        self._handler: asyncio.Task[Any] | None = None  # if a worker runs the job
        self._held_up: weakref.WeakSet[asyncio.Task[Any]] | None = None  # by an earlier wait

    @property
    def attempt(self) -> int:
        """The number of the attempt at the running step, from 1.

        Unlike Job.deliveries, it returns to 1 as soon as a step succeeds or fails for good, so a
        fallback has its own attempts. Concurrent steps share the count.
        """
        return self._attempt

    @overload
    async def run(self, name: str, work: Callable[..., Awaitable[R]], *args: Any) -> R: ...

    @overload
    async def run(self, name: str, work: Callable[..., R], *args: Any) -> R: ...

    async def run(self, name: str, work: Callable[..., Any], *args: Any) -> Any:
        """Calls `work(*args)` and stores its value as JSON, or returns the stored one.

        The first call also returns a decoded copy, so that all deliveries see the same. A function
        that is not async runs in a thread. If the server refuses the value for now, the store is
        repeated, and not the work. The first stored outcome renews the job's attempts.

        If the work raises DoNotRetry, that failure is stored, and every delivery raises StepFailed.
        Any other exception ends the handler with a BaseException: no further step begins, and the
        delivery fails with the original. Cancelling the step also fails the delivery, so a timeout
        belongs inside the work.
        """
        with self._cancellable(name):
            running = self._lease.track(self._lease.link.loop.create_future())
            try:
                step = await self._begin(name, "value")
                if step is None:
                    return decode_value(JSON, await self._compute(name, running, work, args))
            finally:
                running.set_result(None)
        if step["outcome"] == b"failed":
            raise StepFailed(name, text(step["value"]))
        if step["outcome"] != b"done":
            raise ValueError(f"step {escape(name)} is {text(step['outcome'])}: upgrade this client")
        return decode_value(JSON, step["value"])

    async def _compute(
        self, name: str, running: asyncio.Future[None], work: Callable[..., Any], args: Command
    ) -> bytes:
        """Runs the work in a task of its own, so that it cannot hide or delay a cancellation."""

        def start(call: Callable[[], Awaitable[Any]]) -> asyncio.Future[Any]:
            return self._lease.track(asyncio.create_task(self._settle(name, running, call)))

        if is_async(work):
            task = start(lambda: work(*args))
        else:  # a thread cannot be cancelled, so its outcome is stored in any case
            value = await asyncio.shield(start(lambda: self._lease.in_thread(work, *args)))
            if isinstance(value, bytes):
                return value
            task = start(lambda: value)
        try:
            with self._cancellable(name):
                await self._lease.wait_while_wanted(task)
        finally:
            if task.cancel():
                await asyncio.wait([task])
        value = task.result()
        return value if isinstance(value, bytes) else self._encode(name, JSON, value)

    async def _settle(
        self, name: str, running: asyncio.Future[None], call: Callable[[], Awaitable[Any]]
    ) -> Awaitable[Any] | bytes:
        """Stores the outcome of the work and returns its value, unless that is an awaitable."""
        _ENCLOSING.set((*_ENCLOSING.get(), running))
        try:
            with user_code():
                value = await call()
        except (asyncio.CancelledError, KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            lease = self._lease
            if lease.fatal or lease.is_interrupted:  # the end of a delivery is no outcome
                self._require_running()
            if running in self._incomplete:
                raise Suspension from error
            if (reason := final_failure(error)) is None:
                self._end_delivery(name, error)
                raise Suspension from error
            await self._store(name, reason, "FAILED")
            failure = StepFailed(name, reason)
            failure._original = error
            raise failure
        if running in self._incomplete:
            raise Suspension
        if inspect.isawaitable(value):
            return value
        await self._store(name, stored := self._encode(name, JSON, value))
        return stored

    async def _store(self, name: str, value: bytes | str, *options: str) -> None:
        await self._call(name, (*self._lease.command("Q.STEP", name, value), *options))
        self._attempt = 1
        self._order.passed(name)

    @contextlib.contextmanager
    def _cancellable(self, name: str) -> Iterator[None]:
        """Ends the delivery if the handler cancels a step, which a replay could not repeat."""
        try:
            yield
        except asyncio.CancelledError:
            if not self._lease.is_interrupted and not self._suspended:
                advice = "put a timeout inside the work, and catch StepFailed inside a group's task"
                message = f"step {escape(name)} was cancelled: {advice}"
                self._end_delivery(name, StepCancelled(message))
            raise

    def _end_delivery(self, name: str, error: BaseException) -> None:
        self._incomplete.update(_ENCLOSING.get())
        self._lease.fail_step(name, error)

    def _is_nested(self) -> bool:
        return not self._lease.work.isdisjoint(_ENCLOSING.get())

    async def sleep(self, name: str, seconds: float) -> None:
        """Suspends the job for a time on the server's clock."""
        if await self._begin(name, "sleep") is None:
            await self._suspend(self._lease.command("Q.SLEEP", name, max(0, millis(seconds))))

    async def await_(
        self, name: str, *, timeout: float | None = None, codec: Codec[Any] = JSON
    ) -> Any:
        """Suspends the job until Queue.send gives it a value of this name, and returns that.

        Raises StepTimeout, a TimeoutError, after `timeout` seconds on the server's clock.
        Raises ValueError if the value cannot be decoded. Unless a later step is stored, that makes
        the job dead at once, and a retry from this step waits for another value.
        """
        step = await self._begin(name, "await")
        if step is None or step["outcome"] == b"waiting":
            await self._suspend((*self._lease.command("Q.AWAIT", name), *_timeout_words(timeout)))
        if step["value"] is None:
            raise StepTimeout(f"no value was sent for step {name} in time", name)
        try:
            return decode_value(codec, step["value"])
        except Exception as error:
            reason = describe_failure(codec, error)
        advice = "to send another one, retry the dead job from that step"
        message = f"cannot decode the value of step {escape(name)} ({reason}): {advice}"
        if self._order.is_last(name):
            raise UndecodableValue(message, name)
        raise ValueError(message)  # it did decode once, before a deployment

    async def gather(
        self,
        name: str,
        queue: ChildQueue | Mapping[Any, Iterable[Any]],
        payloads: Iterable[Any] | None = None,
        *,
        timeout: float | None = None,
        **options: Unpack[GatherOptions],
    ) -> list[Any]:
        """Puts a child for each payload, only once, and returns their results in that order.

        It takes a queue and its payloads, or a dict of several queues with theirs. Every delivery
        must pass the same ones, in any encoding. Raises ChildFailed if a child is dead, cancelled
        or lost. `timeout` seconds after the children are put, unfinished ones are cancelled, and
        that is also a StepTimeout. A wait for room times out only if the backlog ahead finishes no
        job for that long. `costs` has one for each child, in the order of the results.
        """
        children = await self.gather_settled(name, queue, payloads, timeout=timeout, **options)
        share = f"of {len(children)} children of step {name}"
        if late := [child for child in children if child.state == "timeout"]:
            raise GatherTimeout(f"{len(late)} {share} have not finished in time", name)
        if failed := [child for child in children if child.state != "done"]:
            first = failed[0]
            raise ChildFailed(
                f"{len(failed)} {share} have failed; job {first.id} of queue {first.queue} is"
                f" {first.state}" + (f": {first.error}" if first.error else ""),
                name,
            )
        return [child.result for child in children]

    async def gather_settled(
        self,
        name: str,
        queue: ChildQueue | Mapping[Any, Iterable[Any]],
        payloads: Iterable[Any] | None = None,
        *,
        timeout: float | None = None,
        **options: Unpack[GatherOptions],
    ) -> list[ChildOutcome]:
        """Like `gather`, but returns how each child has ended."""
        if isinstance(queue, Mapping) and payloads is None:
            given = [(to, list(items)) for to, items in queue.items()]
        elif not isinstance(queue, Mapping) and payloads is not None:
            given = [(queue, list(payloads))]
        else:
            raise TypeError("a gather takes a queue and its payloads, or a dict of both")
        section_words = _section_words(options, [len(items) for _, items in given])
        step = await self._begin(name, "gather")
        puts = step is None or step["retries"]

        def word(codec: Codec[Any], item: Any) -> bytes:
            return self._encode(name, codec, item) if puts else _digest(codec, item)

        form = "VALUES" if puts else "DIGESTS"
        sections = [(to, [word(to.codec, item) for item in items]) for to, items in given]
        targets = [target for target, values in sections for _ in values]

        def command(with_options: bool = False) -> Command:
            into = [
                word
                for (target, values), words in zip(sections, section_words, strict=True)
                for word in (
                    ("INTO", target.name, *(words if with_options else ()))
                    + (form, len(values), *values)
                )
            ]
            nothing = ("INTO", self._lease.queue, "VALUES", 0)
            return (*self._lease.command("Q.GATHER", name), *(into or nothing))

        if targets and puts:
            put = (*command(with_options=True), *_timeout_words(timeout))
            await self._suspend(put, set(targets))
        try:
            state = await self._call(name, command())  # the server looks for a mix-up
        except DoNotRetry as error:
            # Naming a gather with failed children would rule out a plain retry after a rollback.
            if error is self._lease.fatal and step and not step["failed"]:
                self._lease.fatal = WaitFailed(str(error), name)
            raise
        if step is None:
            self._order.passed(name)
        if state != b"leased":
            self._wait, self._suspended = command(), True
            self._lease.drop()
            raise Suspension
        children = []
        for start in range(0, len(targets), _CHILDREN_PER_READ):
            read = self._lease.command("Q.STEPS", name, start, _CHILDREN_PER_READ)
            children += await self._call(name, read)
        return [_outcome(*each) for each in zip(children, targets, strict=True)]

    async def _begin(self, name: str, kind: str) -> dict[str, Any] | None:
        """Returns what an earlier delivery has stored for a step."""
        self._require_running()
        if not 0 < len(name.encode()) <= _MAX_NAME_BYTES:
            raise self._lease.condemn(
                f"the name of a step has 1 to {_MAX_NAME_BYTES} bytes, was {name!r}"
            )
        if name in self._used:
            raise self._lease.condemn(f"two steps have the name {name}: give each its own")
        self._used.add(name)
        with self._cancellable(name):
            async with self._loading:
                if self._stored is None:
                    read = self._lease.command("Q.STEPS")
                    steps = map(fields, await self._lease.call("the reading of its steps", read))
                    self._stored = {text(step["name"]): step for step in steps}
                    self._order = Order(self._stored)
            await asyncio.sleep(0)  # a step that the handler has just cancelled notices that
        self._require_running()
        step = self._stored.get(name)
        if step is not None and text(step["type"]) != kind:
            raise ValueError(
                f"step {escape(name)} was stored with the type {text(step['type'])}: give it a new"
                " name"
            )
        if kind != "value":
            self._warn_if_held_up(name, is_new=step is None)
        if step is not None:
            await self._reach(name)
        return step

    async def _reach(self, name: str) -> None:
        """Keeps the steps that the handler has passed before a stored one, for a retry from it."""
        if passed := self._order.reach(name):
            await self._call(name, (*self._lease.command("Q.STEP", name, ""), "AFTER", *passed))
        if self._handler in (None, asyncio.current_task()):  # concurrent steps have no order
            self._order.passed(name)

    def _require_running(self) -> None:
        """No work starts whose value could not be stored, nor in `finally` after a suspension."""
        if self._lease.fatal:
            raise self._lease.fatal
        if self._suspended or self._lease.failed_step:
            self._incomplete.update(_ENCLOSING.get())
            raise Suspension
        if not self._lease.millis:
            raise DoNotRetry(f"steps need a lease, but queue {self._lease.queue} has none")
        if self._lease.is_interrupted and self._lease.holder:
            raise asyncio.CancelledError
        if self._lease.is_interrupted or not (self._lease.is_open or self._is_nested()):
            raise NotLeased(f"NOTLEASED the delivery of {self._lease} has ended")

    def _warn_if_held_up(self, name: str, is_new: bool) -> None:
        """Two tasks that reach their waits at different times show only in the next delivery."""
        task = asyncio.current_task()
        if self._handler is None or task is self._handler:
            return
        if not is_new:
            self._held_up = weakref.WeakSet(asyncio.all_tasks() - {task})
        elif self._held_up and task in self._held_up:
            LOG.warning(
                "step %s of %s begins only after the wait of another task has ended: a job has one"
                " wait at a time",
                escape(name),
                self._lease,
            )

    async def _suspend(self, command: Command, targets: Iterable[ChildQueue] = ()) -> NoReturn:
        name = command[3]
        if self._is_nested():
            raise self._lease.condemn(
                f"step {name} waits inside the work of another step, which would run twice: move"
                " it out of steps.run"
            )
        if self._wait:
            raise self._lease.condemn(
                f"steps {self._wait[3]} and {name} wait at the same time, but a job has one wait at"
                " a time: await one after the other, or give one gather all queues, as in"
                " steps.gather(name, {pages: [...], images: [...]})"
            )
        self._wait = command
        try:
            with self._cancellable(name):
                for target in targets:
                    await target._restore()
                await asyncio.sleep(0)  # the tasks that were created with this one begin steps
                async with self._loading:  # and a second wait shows before any child is put
                    await asyncio.sleep(0)
                await self._lease.idle()
        except BaseException:
            self._wait = None
            raise
        self._suspended = True
        raise Suspension

    async def _call(self, name: str, command: Command) -> Any:
        with self._cancellable(name):
            return await self._lease.call(f"step {name}", command)

    def _encode(self, name: str, codec: Codec[Any], value: Any) -> bytes:
        try:
            return codec.encode(value)
        except Exception as error:
            reason = describe_failure(codec, error)
        raise self._lease.condemn(f"cannot encode a value of step {name}: {reason}")


def _section_words(options: GatherOptions, sizes: list[int]) -> list[Command]:
    """The options for each queue of a gather, with the costs of its own children."""
    check_one_for_each(options, sum(sizes))
    costs = iter(options.get("costs") or ())
    return [
        option_words({**options, "costs": list(islice(costs, size)) or None}, GatherOptions)
        for size in sizes
    ]


def _digest(codec: Codec[Any], payload: Any) -> bytes:
    try:
        return hashlib.sha256(codec.encode(payload)).hexdigest()[:16].encode()
    except Exception:  # the results do not depend on today's encoder
        return b"0" * 16


def _timeout_words(timeout: float | None) -> Command:
    return () if timeout is None else ("TIMEOUT", max(1, millis(timeout)))


def _outcome(reply: list[Any], target: ChildQueue) -> ChildOutcome:
    child, state, value = text(reply[0]), cast(Any, text(reply[1])), reply[2]
    if state != "done":
        return ChildOutcome(target.name, child, state, error=text(value) if value else None)
    codec = target.result_codec
    absent = value is None or (not value and codec is JSON)
    try:
        return ChildOutcome(target.name, child, state, None if absent else codec.decode(value))
    except (DoNotRetry, RetryLater):  # the codec's own verdict
        raise
    except Exception as error:
        reason = describe_failure(codec, error)
    job = escape(f"job {child} of queue {target.name}")
    raise ValueError(f"cannot decode the result of {job}: {reason}")
