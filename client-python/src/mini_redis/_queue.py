"""A queue on the server, with the interface of asyncio.Queue."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import math
import sys
import time
from collections import deque
from collections.abc import (
    AsyncIterator,
    Awaitable,
    Callable,
    Coroutine,
    Generator,
    Iterable,
    Iterator,
)
from typing import Any, Generic, Self, TypeVar, Unpack, overload

import redis.asyncio

from . import _durability
from ._codecs import JSON, Codec, describe_failure, encode_value
from ._errors import QueueConnectionError, QueueEmpty, QueueError, QueueFull, QueueShutDown, escape
from ._failures import is_interruption
from ._job import Job
from ._lease import Leases, calling_handler
from ._link import GuardedTask, Link, closed_error, drain
from ._protocol import (
    DEFAULT_URL,
    LOG,
    PATIENCE,
    BatchOptions,
    Command,
    GroupOptions,
    JobOptions,
    PutOptions,
    QueueOptions,
    RepeatOptions,
    SendResult,
    alter_group_command,
    batch_ids,
    description,
    fields,
    job_id,
    millis,
    option_words,
    optional,
    put_all_command,
    put_command,
    send_result,
)
from ._room import Put, Room
from ._url import connection_pool

T = TypeVar("T")

_GROUPS_PER_READ = 1000
_CLOSE_TIMEOUT = 10.0
#: How long a closing queue waits for interrupted handlers, and for its threads.
_EXIT_TIMEOUT = 5.0
#: How long the question for the server's durability may take, and so delay a close.
_DURABILITY_TIMEOUT = 0.5


class Queue(Generic[T]):
    """A durable asyncio.Queue that programs in any language can share.

    It connects on first use, and sets `maxsize` and the options on the server then, if any are
    given; a queue that the server has lost gets them again. Create it once, and close it with
    `aclose` or `async with`; the end of asyncio.run does so too. Like asyncio.Queue, it is not
    thread-safe.
    """

    def __init__(
        self,
        name: str,
        maxsize: int = 0,
        *,
        url: str = DEFAULT_URL,
        codec: Codec[T] = JSON,
        result_codec: Codec[Any] = JSON,
        **options: Unpack[QueueOptions],
    ) -> None:
        if not isinstance(name, str):
            raise TypeError(f"the first argument is the queue's name, not a {type(name).__name__}")
        connection_pool(redis.asyncio.ConnectionPool, url)  # an invalid URL fails here
        self.name = name
        self.codec = codec
        self.result_codec = result_codec
        self._maxsize = maxsize
        self._url = url
        self._options = option_words(options, QueueOptions)
        if maxsize > 0:
            self._options += ("MAXSIZE", maxsize)
        self._link: Link | None = None
        self._closed = False
        #: Precedes each command, since nothing tells a client that its queue was deleted.
        self._create = ("Q.CREATE", name, *self._options, "NX") if self._options else ()
        self._declared = not self._options
        # With each job, the exception that its task was already handling when it called get.
        self._owned: dict[asyncio.Task[Any], deque[tuple[Job[T], BaseException | None]]] = {}
        self._unawaited: list[_Sending] = []  # those that have failed
        # For each running Q.GET, the groups that were paused meanwhile, with the end of each pause
        # by time.monotonic. None is the whole queue.
        self._paused_during_fetch: dict[object, dict[str | None, float]] = {}

    def __repr__(self) -> str:
        return f"<Queue {self.name!r} maxsize={self._maxsize}>"

    @property
    def maxsize(self) -> int:
        """The value that this object was created with."""
        return self._maxsize

    async def qsize(self) -> int:
        """The number of ready and delayed jobs."""
        return int(await self._call("Q.LEN", self.name))

    async def empty(self) -> bool:
        return await self.qsize() == 0

    async def full(self) -> bool:
        """Whether the ready jobs have reached the queue's maximum size on the server."""
        info = await self.info()
        return bool(info and 0 < info["maxsize"] <= info["ready"])

    async def info(self) -> dict[str, Any]:
        """The fields of Q.INFO; empty if the queue does not exist."""
        with _ignoring("NOQUEUE"):
            return fields(await self._call("Q.INFO", self.name))
        return {}

    @overload
    async def put(self, item: T, **options: Unpack[JobOptions]) -> str: ...

    @overload
    async def put(self, item: T, **options: Unpack[PutOptions]) -> str | None: ...

    async def put(self, item: T, **options: Any) -> str | None:
        """Adds a job, and waits while the queue or its group is full.

        Returns its ID once the server has it, or None if the given ID is taken. If the call is
        cancelled, the job is added either once or not at all.
        """
        command = put_command(self.name, self.codec.encode(item), options)
        return job_id(await self._put(command, options.get("group")))

    async def put_all(self, items: Iterable[T], **options: Unpack[BatchOptions]) -> list[str]:
        """Adds all of these jobs or none, once there is room, and returns their IDs.

        Raises QueueFull if they are more than the maximum size of the queue or the group, and
        IdTaken if one of their `ids` is taken.
        """
        payloads = [self.codec.encode(item) for item in items]
        command = put_all_command(self.name, payloads, options)
        reply = await self._put(command, options.get("group")) if payloads else []
        return batch_ids(self.name, reply)

    async def _put(self, command: Command, group: str | None) -> Any:
        link = self._connect()
        reply = await self._room.put(self._describe_put(command, group))
        self._check_durability(link)
        return reply

    def _check_durability(self, link: Link) -> None:
        """Asks in a chore, so that a program that ends after one put is warned too."""
        if link.closed or not _durability.is_first_to_ask(self._url):
            return
        chore = link.expect(barrier=False)

        async def ask() -> None:
            try:
                async with asyncio.timeout(_DURABILITY_TIMEOUT):
                    info = await link.call("Q.INFO", self.name, patience=0)
                _durability.answered(self.name, info)
            except Exception as error:
                _durability.failed(self._url, error)
            if not chore.done():
                chore.set_result(None)

        link.background(ask)

    def _describe_put(self, command: Command, group: str | None) -> Put:
        task = _calling_task()
        owned = self._owned.get(task, ()) if task else ()
        return Put(command, group, (job._lease for job, _ in owned))

    async def _send_put(self, link: Link, command: Command, blocking: bool) -> Any:
        await drain(link.barriers)
        return await self._send(link, command, blocking=blocking)

    def put_nowait(self, item: T, **options: Unpack[PutOptions]) -> Awaitable[str | None]:
        """Sends a job in the background, in the order of the calls.

        Await the result for the ID, or for QueueFull and the other errors. Otherwise `join` or
        `aclose` raises them.
        """
        command = put_command(self.name, self.codec.encode(item), options)
        put = self._describe_put(command, options.get("group"))
        return self._send_soon(command, put)

    def get(self) -> Coroutine[Any, Any, T]:
        """Waits for a job, and returns its payload. The calling task holds it until `task_done`.

        If that task ends first, the job returns to the queue.
        """
        # No coroutine function, since wait_for and create_task run the coroutine in another task.
        return self._own(self.get_job, _calling_task(), sys.exception())

    def get_nowait(self) -> Coroutine[Any, Any, T]:
        """Like `get`, but raises QueueEmpty if no job is ready."""
        return self._own(self._get_job_nowait, _calling_task(), sys.exception())

    async def get_job(self) -> Job[T]:
        """Waits for a job, which belongs to no task: end it by `with job:` or by its methods."""
        self._connect()
        async with self._getting:
            while not (jobs := await self._fetch(1, blocking=True)):
                pass
            return jobs[0]

    def task_done(self) -> None:
        """Acknowledges the oldest job that the calling task got. `join` waits until that is sent.

        In a `finally` block, it returns the job to the queue if the task was cancelled after `get`.
        """
        job, earlier = self._take_owned("task_done")
        error = sys.exception()
        if error is not None and error is not earlier and is_interruption(error):
            job._interrupted(error)
        else:
            job.done()

    def task_failed(self, error: BaseException | str) -> None:
        """In place of `task_done`: the job is retried with backoff, until it is dead."""
        self._take_owned("task_failed")[0].fail(error)

    async def join(self) -> None:
        """Waits until all jobs of the queue are finished, also those of other programs."""
        link = self._connect()
        with _ignoring("NOQUEUE"):
            while True:
                await drain(link.chores)
                self._raise_failure()
                if await self._send(link, ("Q.JOIN", self.name), math.inf, blocking=True):
                    break
        await drain(link.chores)
        self._raise_failure()

    def shutdown(self, immediate: bool = False) -> None:
        """Makes puts raise QueueShutDown, and gets too once the queue is empty, in all programs.

        `immediate` drops the waiting jobs. It is sent in the background, after earlier calls of
        `put_nowait`. The name stays shut down until `delete`.
        """
        self._send_soon(("Q.CREATE", self.name, "NX"))
        self._send_soon(("Q.SHUTDOWN", self.name, *(["IMMEDIATE"] if immediate else [])))

    async def result(self, id: str) -> Any:
        """Waits for a job's result. Raises QueueError with the code JOBDEAD or JOBCANCELLED."""
        link, command, reply = self._connect(), ("Q.RESULT", self.name, id), None
        try:
            while reply is None:
                reply = await self._send(link, command, blocking=True, patience=math.inf)
        except QueueError as error:
            if error.code == "JOBDONE":
                return None
            raise
        return self.result_codec.decode(reply)

    async def job(self, id: str) -> dict[str, Any] | None:
        """The fields of Q.JOB, with times in milliseconds; None for an unknown job."""
        reply = await self._call("Q.JOB", self.name, id)
        return None if reply is None else description(reply)

    async def steps(self, id: str) -> list[dict[str, Any]]:
        """The fields of Q.STEPS for each step of a job, also of a finished one in the history."""
        return [description(step) for step in await self._call("Q.STEPS", self.name, id) or []]

    async def send(self, id: str, name: str, value: Any, *, codec: Codec[Any] = JSON) -> SendResult:
        """Gives a job the value for its `steps.await_(name)`, also before it waits.

        The first value counts, so the call is safe to repeat.
        """
        command = ("Q.SEND", self.name, id, name, encode_value(codec, value))
        try:
            return send_result(await self._call(*command))
        except QueueError as error:
            return send_result(error)

    async def cancel(self, id: str) -> bool:
        """Removes a job in any state, with its children. Returns False if it was gone already."""
        return bool(await self._call("Q.CANCEL", self.name, id))

    async def retry(self, id: str, *, from_step: str | None = None) -> bool:
        """Makes a dead or delayed job ready, and returns whether it was one.

        With `from_step`, that step and the later ones of a dead job run again. Without it, a job
        that would only fail the same way raises a QueueError that names the step.
        """
        command = ("Q.RETRY", self.name, id, *optional("FROM", from_step))
        return bool(await self._call(*command))

    async def retry_all(
        self, *, group: str | None = None, origin: str | None = None, from_step: str | None = None
    ) -> int:
        """Makes the dead jobs ready, and returns their number. Dead letters return to their queues.

        With `group`, only those of that job group, in the order of their deaths. With `origin`,
        only the dead letters of that queue. With `from_step`, only those that have died in that
        step, which then runs again.

        It waits a minute for the reply, or the `socket_timeout` of the URL. If a large backlog
        takes longer, it raises QueueConnectionError, and the server continues.
        """
        only = (*optional("GROUP", group), *optional("ORIGIN", origin))
        command = ("Q.RETRY", self.name, "ALL", *only, *optional("FROM", from_step))
        return int(await self._call(*command))

    async def wake_all(self) -> int:
        """Ends the backoff of all failed jobs, and returns their number.

        A job that was put with a delay keeps it.
        """
        return int(await self._call("Q.RETRY", self.name, "ALL", "WAKE"))

    async def group(self, group: str) -> dict[str, Any]:
        """The counts and own options of a job group, and why it waits; empty without the queue."""
        with _ignoring("NOQUEUE"):
            return description(await self._call("Q.INFO", self.name, "GROUP", group))
        return {}

    async def groups(self, *, altered: bool = False) -> AsyncIterator[dict[str, Any]]:
        """As `group`, for each one that has jobs, a pause or options; rarely, one comes twice.

        With `altered`, only those with options of their own.
        """
        cursor, words = b"0", ("COUNT", _GROUPS_PER_READ, *(["ALTERED"] if altered else []))
        with _ignoring("NOQUEUE"):
            while True:
                cursor, page = await self._call("Q.GROUPS", self.name, cursor, *words)
                for group in page:
                    yield description(group)
                if cursor == b"0":
                    return

    async def alter_group(self, group: str, **options: Unpack[GroupOptions]) -> None:
        """Gives a job group its own limits or a weight. Other options keep their values.

        They stay while the group has no jobs. Raises QueueError with the code NOQUEUE unless the
        queue exists, or this object has options to create it with.
        """
        await self._call(*alter_group_command(self.name, group, options))

    async def reset_group(self, group: str) -> None:
        """Removes all options of a job group, which then has those of the queue."""
        await self._call("Q.ALTERGROUP", self.name, group, "RESET")

    async def wake_group(self, group: str) -> int:
        """Ends the backoff of a group's failed jobs, and returns their number."""
        return int(await self._call("Q.RETRY", self.name, "ALL", "GROUP", group, "WAKE"))

    async def erase_group(self, group: str) -> int:
        """Removes a group's jobs, also running ones, and returns their number.

        Its history, results, IDs and options go too, but not its letters in a dead-letter queue.
        """
        return int(await self._call("Q.PURGE", self.name, "GROUP", group, "ERASE"))

    async def pause(self, seconds: float | None = None, *, group: str | None = None) -> None:
        """Stops the deliveries of the queue or of one job group, for a time or until `resume`."""
        duration = None if seconds is None else millis(seconds)
        link = self._connect()
        await drain(link.chores)
        end = math.inf if duration is None else time.monotonic() + duration / 1000
        command = ("Q.PAUSE", self.name, *optional("GROUP", group), *optional("FOR", duration))
        await self._send(link, command)
        for paused in self._paused_during_fetch.values():
            paused[group] = max(end, paused.get(group, end))
        # A fetch that went on waiting would withhold the first job after another program's resume.
        link.abandon(lambda request: request.is_fetch and request.blocking)

    async def resume(self, *, group: str | None = None) -> None:
        """Ends the pause of the queue or of one job group."""
        # First, since the next job can arrive before the reply.
        fetches = self._paused_during_fetch.values()
        forgotten = [(paused, paused.pop(group)) for paused in fetches if group in paused]
        try:
            await self._call("Q.RESUME", self.name, *optional("GROUP", group))
        except BaseException:
            for paused, end in forgotten:
                paused[group] = max(end, paused.get(group, end))
            raise

    async def repeat(self, name: str, item: T, **options: Unpack[RepeatOptions]) -> None:
        """Creates or replaces a schedule that puts this job, by `every` or by `cron`.

        One job is put for the times that were missed while the server was down. With
        `missed="skip"`, it is put only if the latest time is at most ten minutes ago.
        """
        # Without MISSED, an existing schedule would keep its rule.
        words = option_words({**options, "missed": options.get("missed") or "run"}, RepeatOptions)
        await self._call("Q.REPEAT", self.name, name, *words, self.codec.encode(item))

    async def repeats(self) -> list[dict[str, Any]]:
        """The fields of Q.REPEATS for each schedule, with times in milliseconds."""
        return [description(schedule) for schedule in await self._call("Q.REPEATS", self.name)]

    async def unrepeat(self, name: str) -> bool:
        """Deletes a schedule. Returns False if it was gone already."""
        return bool(await self._call("Q.UNREPEAT", self.name, name))

    async def delete(self) -> None:
        """Deletes the queue with its jobs, which also ends a shutdown."""
        link = self._connect()
        await drain(link.chores)
        await link.call("DEL", self.name, patience=PATIENCE)

    async def aclose(self) -> None:
        """Returns the jobs that are still held, waits until everything is sent, and disconnects.

        That includes jobs that are on their way. It ends the queue's workers and cancels their
        handlers, and calls that wait raise QueueConnectionError. Raises that too if the server has
        not confirmed everything within ten seconds. Cancelling the call does not stop the close.

        In a handler of this queue it returns at once, and that handler's job ends as usual.
        """
        self._closed = True
        link = self._link
        if link is not None and not self._keeper.done() and not link.loop.is_closed():
            link.begin_closing()
            if (lease := calling_handler()) and lease.link is link:
                self._leases.closers.add(lease)
                return
            await asyncio.wait([self._keeper])
        self._raise_failure()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def _connect(self) -> Link:
        """The link for the running event loop."""
        if self._closed:
            raise closed_error()
        link = self._link
        if link is None or link.closed or link.loop.is_closed():
            link = self._link = Link(self._url)
            self._leases = Leases(self.name, link)
            self._getting = asyncio.Lock()
            self._room = Room(functools.partial(self._send_put, link))
            self._declaring, self._ordering = asyncio.Lock(), asyncio.Lock()
            self._keeper = _close_in_the_end(link, self._leases, name=f"{self!r}")
        elif link.loop is not asyncio.get_running_loop():
            raise RuntimeError(f"{self!r} is bound to a different event loop")
        return link

    async def _declare(self, link: Link, patience: float) -> None:
        """Sets the options once. Later, `_create` restores them if the server loses the queue."""
        async with self._declaring:
            if not self._declared:
                with _ignoring("OOM"):  # the backlog of a full server must still drain
                    await link.call(*self._create, patience=patience)
                with _ignoring("OOM", "NOQUEUE"):
                    await link.call("Q.ALTER", self.name, *self._options, patience=patience)
                    self._declared = True

    async def _restore(self) -> None:
        """Gives the queue its options before a gather would create it without them."""
        if self._create:
            with _ignoring("OOM"), contextlib.suppress(QueueShutDown):  # the gather finds out
                await self._send(self._connect(), self._create, math.inf)

    async def _send(
        self, link: Link, command: Command, patience: float = PATIENCE, **how: Any
    ) -> Any:
        if not self._declared:
            await self._declare(link, patience)
        return await link.call(*command, patience=patience, prelude=self._create, **how)

    async def _call(self, *command: Any) -> Any:
        link = self._connect()
        await drain(link.chores)
        return await self._send(link, command)

    def _send_soon(self, command: Command, put: Put | None = None) -> _Sending:
        link, sending = self._connect(), _Sending()

        async def send() -> None:
            try:
                async with self._ordering:
                    sending.reply = await (
                        put.send_nowait(lambda each: self._send(link, each))
                        if put
                        else self._send(link, command)
                    )
                if put:
                    self._check_durability(link)
            except Exception as error:
                sending.error = error
                if not sending.awaited:
                    reason = f"{type(error).__name__}: {error}"  # a repr may have the payload
                    LOG.error("%s %s has failed: %s", command[0], self.name, escape(reason))
                    self._unawaited.append(sending)
            except asyncio.CancelledError:
                if not link.closed:
                    raise  # it starts again
                sending.error = closed_error()
            sending.ended.set()

        link.spawn(send)
        return sending

    def _raise_failure(self) -> None:
        if self._link and (error := self._leases.refusal):
            self._leases.refusal = None
            raise error
        failed, self._unawaited = self._unawaited, []
        for sending in failed:
            if sending.error is not None and not sending.awaited:
                raise sending.error

    async def _fetch(self, count: int, blocking: bool, worker: str | None = None) -> list[Job[T]]:
        """One Q.GET. It leaves out jobs that cannot be decoded, or were paused on their way.

        A worker gets the jobs that are on their way even if the call is cancelled.
        """
        link, leases = self._connect(), self._leases

        def release(reply: list[Any]) -> None:
            for each in reversed(reply):
                job: Job[T] = Job(leases, self.result_codec, each)
                job.release()
                if not job._lease.millis:
                    LOG.warning("%s is lost: it has no lease, and its get was cancelled", job)

        await drain(link.barriers)
        command = ("Q.GET", self.name, "COUNT", count, *optional("CONSUMER", worker), "FULL")
        reply, unwanted = None, None if worker else release
        with _ignoring("NOQUEUE"), self._noting_pauses() as pauses:
            if blocking:
                reply = await self._send(link, command, math.inf, blocking=True, unwanted=unwanted)
            else:
                reply = await self._send(link, (*command, "NOWAIT"), unwanted=unwanted)
        if not reply and not blocking:
            raise closed_error() if link.closing.done() else QueueEmpty
        paused = {group for group, end in pauses.items() if time.monotonic() < end}
        jobs, withheld = [], []
        for each in reply or []:
            job: Job[T] = Job(leases, self.result_codec, each)
            is_unwanted = link.closing.done() or paused & {None, job.group}
            if is_unwanted and job._lease.millis:  # without one, it would be lost
                withheld.append(job)
                continue
            try:
                job.payload = self.codec.decode(job._raw)
                jobs.append(job)
            except Exception as error:
                reason = describe_failure(self.codec, error)
                LOG.warning("cannot decode %s: %s", job, reason)
                job._lease.fail(error, summary=f"cannot decode the payload: {reason}")
        for job in reversed(withheld):
            job.release()
        return jobs

    @contextlib.contextmanager
    def _noting_pauses(self) -> Iterator[dict[str | None, float]]:
        key = object()
        try:
            yield self._paused_during_fetch.setdefault(key, {})
        finally:
            del self._paused_during_fetch[key]

    async def _get_job_nowait(self) -> Job[T]:
        while not (jobs := await self._fetch(1, blocking=False)):
            pass
        return jobs[0]

    async def _own(
        self,
        get: Callable[[], Awaitable[Job[T]]],
        task: asyncio.Task[Any] | None,
        handling: BaseException | None,
    ) -> T:
        job = await get()
        if task is None or task.done():
            task = asyncio.current_task()
            assert task is not None
        if task not in self._owned:
            self._owned[task] = deque()
            task.add_done_callback(self._owner_ended)
        self._owned[task].append((job, handling))
        return job.payload

    def _take_owned(self, method: str) -> tuple[Job[T], BaseException | None]:
        task = _calling_task()
        if task is None or not self._owned.get(task):
            raise ValueError(
                f"{method}() called too many times: this task holds no job of queue {self.name}."
                " To finish a job in another task, get it with get_job()"
            )
        return self._owned[task].popleft()

    def _owner_ended(self, task: asyncio.Task[Any]) -> None:
        # task.exception() would keep asyncio from logging an exception that nobody retrieves.
        for job, _ in reversed(self._owned.pop(task)):
            if task.cancelled():
                job.release()
            elif job._lease.is_open:
                LOG.warning("the task that got %s has ended without task_done()", job)
                job.fail(f"{task.get_name()} has ended without task_done()")


class _Sending:
    """The outcome of a command that is sent whether or not the program awaits it."""

    def __init__(self) -> None:
        self.ended = asyncio.Event()
        self.awaited = False
        self.reply: Any = None
        self.error: Exception | None = None

    def __await__(self) -> Generator[Any, None, str | None]:
        self.awaited = True
        yield from self.ended.wait().__await__()
        if self.error is not None:
            raise self.error
        return job_id(self.reply)


def _close_in_the_end(link: Link, leases: Leases, name: str) -> asyncio.Task[None]:
    """A task that closes the link after `aclose`, or when asyncio.run cancels the remaining tasks.

    A cancellation only begins the close, so that one during `aclose` cannot cut it short.
    """

    def on_cancel() -> bool:
        link.begin_closing()
        return False

    async def close() -> None:
        await link.closing
        await asyncio.sleep(0)  # the other cancelled tasks end their jobs first
        try:
            leases.give_back(but=leases.closers)
            if leases.closers and leases.workers:  # which end after their grace period
                await asyncio.wait(leases.workers)
            await _flush(link, leases)
        finally:
            for lease in list(leases.held):
                lease.drop()
            await link.close()
        if leases.workers:
            await asyncio.wait(leases.workers, timeout=_EXIT_TIMEOUT)
        await link.threads.close(_EXIT_TIMEOUT)

    return GuardedTask(close(), on_cancel, name)


async def _flush(link: Link, leases: Leases) -> None:
    """Waits until the server has the outcome of every job, and every command of `put_nowait`."""
    deadline = link.loop.time() + _CLOSE_TIMEOUT
    while pending := {*link.fetches, *link.chores, *(lease.ended for lease in leases.held)}:
        if link.loop.time() >= deadline:
            leases.refusal = QueueConnectionError(
                f"queue {leases.queue} was closed before the server confirmed everything: jobs may"
                " run again, and those of put_nowait may be missing"
            )
            LOG.error("%s", leases.refusal)
            return
        leases.give_back()
        await asyncio.wait(pending, timeout=deadline - link.loop.time())


@contextlib.contextmanager
def _ignoring(*codes: str) -> Iterator[None]:
    try:
        yield
    except QueueError as error:
        if error.code not in codes:
            raise


def _calling_task() -> asyncio.Task[Any] | None:
    try:
        return asyncio.current_task()
    except RuntimeError:
        return None
