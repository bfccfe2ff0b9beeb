"""A queue on the server, with the interface of asyncio.Queue."""

from __future__ import annotations

import asyncio
import contextlib
import math
import sys
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine, Generator, Iterator
from typing import Any, Generic, Self, TypeVar, Unpack

import redis.asyncio

from ._codecs import JSON, Codec
from ._errors import QueueConnectionError, QueueEmpty, QueueError, QueueFull, QueueShutDown
from ._job import Job, is_interruption
from ._link import Link, drain
from ._protocol import (
    DEFAULT_URL,
    LOG,
    PATIENCE,
    Command,
    PutOptions,
    QueueOptions,
    fields,
    job_id,
    option_words,
    put_command,
)
from ._url import connection_pool

T = TypeVar("T")

_CLOSE_TIMEOUT = 10.0


class Queue(Generic[T]):
    """A durable asyncio.Queue that programs in any language can share.

    It connects on first use, and sets `maxsize` and the options on the server then, if any are
    given. Create it once, and close it with `aclose` or `async with`; the end of asyncio.run does
    so too. Like asyncio.Queue, it is not thread-safe.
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
        self._altered = False
        self._declared = -1  # the generation of the link whose server has the options
        self._held: dict[Job[T], None] = {}  # in the order of their delivery
        # With each job, the exception that its task was already handling when it called get.
        self._owned: dict[asyncio.Task[Any], deque[tuple[Job[T], BaseException | None]]] = {}
        self._refusal: Exception | None = None  # of an acknowledgement
        self._unawaited: list[_Sending] = []  # those that have failed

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
        with self._unless_missing():
            return fields(await self._call("Q.INFO", self.name))
        return {}

    async def put(self, item: T, **options: Unpack[PutOptions]) -> str | None:
        """Adds a job, and waits while the queue is full.

        Returns its ID once the server has it, or None if the given ID is taken. If the call is
        cancelled, the job is added either once or not at all.
        """
        command = put_command(self.name, self.codec.encode(item), options)
        link = self._connect()
        await drain(link.barriers)
        try:
            return job_id(await self._send(link, (*command, "NOWAIT")))
        except QueueFull:
            pass
        async with self._putting:
            while True:
                await drain(link.barriers)
                if (reply := await self._send(link, command, blocking=True)) is not None:
                    return job_id(reply)

    def put_nowait(self, item: T, **options: Unpack[PutOptions]) -> Awaitable[str | None]:
        """Sends a job in the background, in the order of the calls.

        Await the result for the ID, or for QueueFull and the other errors. Otherwise `join` or
        `aclose` raises them.
        """
        return self._send_soon(
            (*put_command(self.name, self.codec.encode(item), options), "NOWAIT")
        )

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
        with self._unless_missing():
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

    async def delete(self) -> None:
        """Deletes the queue with its jobs, which also ends a shutdown."""
        link = self._connect()
        await drain(link.chores)
        await link.call("DEL", self.name, patience=PATIENCE)
        self._declared = -1

    async def aclose(self) -> None:
        """Returns the jobs that are still held, waits until everything is sent, and disconnects.

        Raises QueueConnectionError if the server has not confirmed that within ten seconds.
        """
        self._closed = True
        if self._link is not None and not self._link.closed and not self._link.loop.is_closed():
            self._closing.set()
            await asyncio.wait([self._keeper])
        self._raise_failure()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    def _connect(self) -> Link:
        """The link for the running event loop."""
        if self._closed:
            raise QueueConnectionError("the queue is closed")
        link = self._link
        if link is None or link.closed or link.loop.is_closed():
            link = self._link = Link(self._url)
            self._declared = -1
            self._getting, self._putting = asyncio.Lock(), asyncio.Lock()
            self._declaring, self._ordering = asyncio.Lock(), asyncio.Lock()
            self._closing = asyncio.Event()
            self._keeper = link.loop.create_task(self._keep(link), name=f"{self!r}")
        elif link.loop is not asyncio.get_running_loop():
            raise RuntimeError(f"{self!r} is bound to a different event loop")
        return link

    async def _keep(self, link: Link) -> None:
        """Closes the link after `aclose`, or when asyncio.run cancels the remaining tasks."""
        try:
            await self._closing.wait()
        except asyncio.CancelledError:
            await asyncio.sleep(0)  # the other cancelled tasks end their jobs first
        try:
            link.interrupt_all()
            async with asyncio.timeout(_CLOSE_TIMEOUT):
                while self._held or link.chores:
                    for job in reversed(list(self._held)):
                        job.release()
                    await drain(link.chores)
        except TimeoutError:
            self._refusal = QueueConnectionError(
                f"queue {self.name} was closed before the server confirmed everything: jobs may run"
                " again, and those of put_nowait may be missing"
            )
            LOG.error("%s", self._refusal)
        finally:
            await link.close()

    async def _declare(self, link: Link, patience: float = PATIENCE) -> None:
        """Sets the options once. Later it restores them only if the server has lost the queue."""
        if self._options and self._declared != link.generation:
            async with self._declaring:
                if self._declared != (generation := link.generation):
                    try:
                        await link.call(
                            "Q.CREATE", self.name, *self._options, "NX", patience=patience
                        )
                        if not self._altered:
                            await link.call("Q.ALTER", self.name, *self._options, patience=patience)
                    except QueueError as error:
                        if error.code != "OOM":  # the backlog of a full server must still drain
                            raise
                    else:
                        self._declared, self._altered = generation, True

    async def _send(
        self, link: Link, command: Command, patience: float = PATIENCE, **how: Any
    ) -> Any:
        await self._declare(link, patience)
        if how.get("blocking") and self._closed:
            raise QueueConnectionError("the queue is closed")
        reply = await link.call(*command, patience=patience, **how)
        if self._options and self._declared != link.generation:
            link.spawn(lambda: self._redeclare(link))  # a wait here could drop the reply
        return reply

    async def _redeclare(self, link: Link) -> None:
        with contextlib.suppress(QueueError, QueueShutDown):  # the next command raises it
            await self._declare(link)

    async def _call(self, *command: Any) -> Any:
        link = self._connect()
        await drain(link.chores)
        return await self._send(link, command)

    def _send_soon(self, command: Command) -> _Sending:
        link, sending = self._connect(), _Sending()

        async def send() -> None:
            try:
                async with self._ordering:
                    sending.reply = await self._send(link, command)
            except Exception as error:
                sending.error = error
                if not sending.awaited:
                    LOG.error("%s %s has failed: %r", command[0], self.name, error)
                    self._unawaited.append(sending)
            except asyncio.CancelledError:
                if not link.closed:
                    raise  # it starts again
                sending.error = QueueConnectionError("the queue is closed")
            sending.ended.set()

        link.spawn(send, barrier=True)
        return sending

    @contextlib.contextmanager
    def _unless_missing(self) -> Iterator[None]:
        """A queue that does not exist, or was deleted meanwhile, is an empty one."""
        try:
            yield
        except QueueError as error:
            if error.code != "NOQUEUE":
                raise
            self._declared = -1

    def _raise_refusal(self) -> None:
        error, self._refusal = self._refusal, None
        if error is not None:
            raise error

    def _raise_failure(self) -> None:
        self._raise_refusal()
        failed, self._unawaited = self._unawaited, []
        for sending in failed:
            if sending.error is not None and not sending.awaited:
                raise sending.error

    async def _fetch(self, count: int, blocking: bool) -> list[Job[T]]:
        """One Q.GET. Jobs that cannot be decoded fail, and are left out."""
        link = self._connect()

        def release(reply: list[Any]) -> None:
            for each in reversed(reply):
                Job(self, link, each).release()

        await drain(link.barriers)
        command = ("Q.GET", self.name, "COUNT", count, "WITHLEASE", "WITHHEADERS", "WITHGROUP")
        reply = None
        with self._unless_missing():
            if blocking:
                reply = await self._send(link, command, math.inf, blocking=True, unwanted=release)
            else:
                reply = await self._send(link, (*command, "NOWAIT"), unwanted=release)
        if not reply and not blocking:
            raise QueueEmpty
        jobs = []
        for job in [Job(self, link, each) for each in reply or []]:
            try:
                job.payload = self.codec.decode(job._raw)
                jobs.append(job)
            except Exception as error:
                LOG.warning("cannot decode %s: %r", job, error)
                job.fail(error)
        return jobs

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
            elif job in self._held:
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


def _calling_task() -> asyncio.Task[Any] | None:
    try:
        return asyncio.current_task()
    except RuntimeError:
        return None
