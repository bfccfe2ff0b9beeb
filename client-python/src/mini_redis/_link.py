"""The connections of a queue, and the tasks that use them.

A task of the program never does I/O itself. It waits for a task of the link, which its
cancellation does not reach, so no reply is dropped halfway. A blocking command is interrupted by
closing the sending half of its socket: the server then ends the wait, but a reply that is already
on its way still arrives. Unlike CLIENT UNBLOCK, that needs no permission. TLS cannot do it, and
waits for the command's own short timeout.

The end of asyncio.run cancels every task, also those of the link. So one that has sent its command
refuses to be cancelled: the reply may carry jobs, which would otherwise stay leased to nobody.
"""

import asyncio
import contextlib
import math
from collections.abc import Callable, Coroutine, Iterator
from typing import Any

import redis.asyncio

from ._connection import without_default_pool
from ._errors import QueueConnectionError
from ._protocol import PATIENCE, POLL, REPLY_TIMEOUT, Command, Retries, millis, with_wait
from ._threads import Threads
from ._url import connection_pool

_MAX_CONCURRENT = 32
#: These commands have a limit of their own, so that they never wait behind those of handlers.
_OF_LEASES = ("Q.EXTEND", "Q.CHECK", "Q.DONE", "Q.FAIL")


class GuardedTask(asyncio.Task[None]):
    """A task that is cancelled only if `on_cancel` returns true."""

    def __init__(
        self, work: Coroutine[Any, Any, None], on_cancel: Callable[[], bool], name: str
    ) -> None:
        self._on_cancel = on_cancel
        super().__init__(work, name=name)

    def cancel(self, msg: Any = None) -> bool:
        return self._on_cancel() and super().cancel(msg)


class Request:
    """One command. Its reply is None if it was blocking and has timed out, or was abandoned."""

    def __init__(self, command: Command, patience: float, blocking: bool, prelude: Command) -> None:
        self.command = with_wait(command, "TIMEOUT", millis(POLL)) if blocking else command
        self.prelude = prelude
        self.was_sent = False  # in the last attempt
        self.retries = Retries(command, patience)
        self.blocking = blocking
        self.is_fetch = command[0] == "Q.GET"
        #: The server works through a large backlog in steps, and replies at the end.
        self.is_slow = command[0] == "Q.RETRY" and "ALL" in command[2:3]
        self.abandoned = False
        self.interrupted = False
        self.awaits_reply = False
        self.is_overdue = False  # the current attempt waits no longer for its reply
        self.connection: Any = None
        # Not in its task, whose exception asyncio.run would log, and whose repr shows its result.
        self.reply: Any = None
        self.error: Exception | None = None

    def may_be_cancelled(self) -> bool:
        return self.is_overdue or not self.awaits_reply

    def interrupt(self) -> None:
        writer = getattr(self.connection, "_writer", None)  # redis-py has no method for this
        if self.blocking and writer is not None and writer.can_write_eof():
            self.interrupted = True
            with contextlib.suppress(OSError):
                writer.write_eof()


class Link:
    """Sends commands, and repeats them through restarts and failovers. For one event loop."""

    def __init__(self, url: str) -> None:
        pool = connection_pool(redis.asyncio.ConnectionPool, url)
        self._connection_class = pool.connection_class
        self._settings = pool.connection_kwargs
        if not issubclass(pool.connection_class, redis.asyncio.UnixDomainSocketConnection):
            self._connection_class = without_default_pool(pool.connection_class)
        # Before Python 3.12, the timeouts of redis-py can swallow a cancellation.
        self._timeout = self._settings.get("socket_timeout") or REPLY_TIMEOUT
        self._slow_timeout = self._settings.get("socket_timeout") or PATIENCE
        self._settings["socket_timeout"] = None
        self._idle: list[Any] = []
        self._slots = asyncio.Semaphore(_MAX_CONCURRENT)
        self._lease_slots = asyncio.Semaphore(_MAX_CONCURRENT)
        self._running: dict[asyncio.Task[None], Request] = {}
        self.loop = asyncio.get_running_loop()
        self.threads = Threads()
        #: Done once the queue begins to close. From then on, no command fetches jobs or blocks.
        self.closing: asyncio.Future[None] = self.loop.create_future()
        self.closed = False
        #: One for each Q.GET, until its caller has the reply or has left it to a chore.
        self.fetches: set[asyncio.Future[None]] = set()
        self._tasks: set[asyncio.Task[None]] = set()
        #: What the program has started, and no longer waits for.
        self.chores: set[asyncio.Future[None]] = set()
        #: Those of them that later puts and gets must not overtake.
        self.barriers: set[asyncio.Future[None]] = set()

    async def call(
        self,
        *command: Any,
        patience: float = math.inf,
        blocking: bool = False,
        prelude: Command = (),
        unwanted: Callable[[Any], None] | None = lambda reply: None,
    ) -> Any:
        """Returns the reply. If the caller is cancelled, `unwanted` gets it instead.

        Without `unwanted`, a cancelled caller waits for a reply that is on its way, and gets it.
        `prelude` is sent first in the same round trip, and its reply is ignored.
        """
        request = Request(command, patience, blocking, prelude)
        if self.closed or (self.closing.done() and (blocking or request.is_fetch)):
            raise closed_error()
        task = GuardedTask(self._perform(request), request.may_be_cancelled, command[0])
        self._running[task] = request
        task.add_done_callback(self._running.pop)
        with registered(self.fetches) if request.is_fetch else contextlib.nullcontext():
            await self._wait(task, request, unwanted)
        if request.error:
            raise request.error
        if self.closed and request.abandoned and request.reply is None:
            raise closed_error()
        if task.cancelled() and not request.abandoned:
            raise asyncio.CancelledError
        return request.reply

    async def _wait(
        self, task: asyncio.Task[None], request: Request, unwanted: Callable[[Any], None] | None
    ) -> None:
        try:
            await asyncio.wait([task])
        except asyncio.CancelledError:
            _abandon(task, request)
            if unwanted is None:
                while not task.done():
                    with contextlib.suppress(asyncio.CancelledError):
                        await asyncio.wait([task])
                if request.reply:
                    return
                raise

            async def finish() -> None:
                await asyncio.wait([task])
                if request.reply:
                    unwanted(request.reply)

            self.spawn(finish)
            raise

    def abandon(self, which: Callable[[Request], bool]) -> None:
        """Ends these calls early. They return None, or the reply that is on its way."""
        for task, request in self._running.items():
            if which(request):
                _abandon(task, request)

    def failure(self, *commands: str) -> QueueConnectionError | None:
        """Why a command with one of these names is being repeated, if one is."""
        for request in list(self._running.values()):  # a health check may ask from a thread
            if request.command[0] in commands and request.retries.failure:
                return request.retries.failure
        return None

    def background(self, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        """Runs a task. It starts again if cancelled, as all tasks are when asyncio.run ends."""

        def ended(task: asyncio.Task[None]) -> None:
            self._tasks.discard(task)
            if task.cancelled():
                self.background(work)

        if not self.closed:
            task = self.loop.create_task(work())
            task.add_done_callback(ended)
            self._tasks.add(task)

    def expect(self, barrier: bool) -> asyncio.Future[None]:
        """A chore that lasts until the caller resolves the future."""
        chore = self.loop.create_future()
        if not self.closed:
            for chores in (self.chores, self.barriers) if barrier else (self.chores,):
                chores.add(chore)
                chore.add_done_callback(chores.discard)
        return chore

    def spawn(self, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        """Runs a chore that is a barrier."""
        chore = self.expect(barrier=True)

        async def run() -> None:
            await work()
            if not chore.done():
                chore.set_result(None)

        self.background(run)

    async def _perform(self, request: Request) -> None:
        try:
            request.reply = await self._repeat(request)
        except Exception as error:
            request.error = error

    async def _repeat(self, request: Request) -> Any:
        slots = self._lease_slots if request.command[0] in _OF_LEASES else self._slots
        while not request.abandoned:
            try:
                async with contextlib.nullcontext() if request.blocking else slots:
                    reply = await self._attempt(request)
            except (redis.RedisError, OSError) as failure:
                if request.interrupted and isinstance(failure, redis.ConnectionError):
                    break
                pause = request.retries.pause_after(failure, request.was_sent)
            else:
                return request.retries.checked(reply)
            await self._drop_idle()  # they may lead to a deposed leader
            await asyncio.sleep(0 if request.abandoned else pause)
        return None

    async def _attempt(self, request: Request) -> Any:
        connection = self._idle.pop() if self._idle else self._connection_class(**self._settings)
        reusable = request.interrupted = request.was_sent = request.is_overdue = False
        limit = asyncio.timeout(None)

        def time_out() -> None:
            request.is_overdue = True  # first, since a timeout works by cancelling the task
            limit.reschedule(self.loop.time())

        wait = 3 * POLL if request.blocking else 0
        timeout = self._slow_timeout if request.is_slow else self._timeout
        timers = [self.loop.call_later(timeout + wait, time_out)]
        if wait:  # the command's own timeout never comes while a test has frozen the server's clock
            timers.append(self.loop.call_later(wait, request.interrupt))
        try:
            async with limit:
                if request.retries.reconnects or _is_closed(connection):
                    await _disconnect(connection)
                await connection.connect()
                if request.abandoned:
                    reusable = True
                    return None
                commands = filter(None, (request.prelude, request.command))
                packed = connection.pack_commands(commands)
                request.was_sent = request.awaits_reply = True
                await connection.send_packed_command(packed)
                request.connection = connection
                if request.abandoned:
                    request.interrupt()
                if request.prelude:
                    with contextlib.suppress(redis.ResponseError):
                        await connection.read_response()
                try:
                    reply = await connection.read_response()
                except redis.ResponseError:
                    reusable = True
                    raise
                reusable = True
                return reply
        finally:
            for timer in timers:
                timer.cancel()
            request.connection = None
            if reusable and not request.interrupted and not self.closed:
                self._idle.append(connection)
            else:
                await _disconnect(connection)
            request.awaits_reply = False

    async def _drop_idle(self) -> None:
        while self._idle:
            await _disconnect(self._idle.pop())

    def begin_closing(self) -> None:
        if not self.closing.done():
            self.closing.set_result(None)
            self.abandon(lambda request: request.blocking or request.is_fetch)

    async def close(self) -> None:
        """Drops whatever is still running."""
        self.closed = True
        for task, request in self._running.items():
            request.is_overdue = True
            _abandon(task, request)
        others = [*self._tasks, *self.chores]
        for other in others:
            other.cancel()
        await asyncio.gather(*self._running, *others, return_exceptions=True)
        await self._drop_idle()


def closed_error() -> QueueConnectionError:
    return QueueConnectionError("the queue is closed")


def _abandon(task: asyncio.Task[None], request: Request) -> None:
    """Ends a request at once if it is not sent, and otherwise with its reply."""
    request.abandoned = True
    request.interrupt()
    task.cancel()


def _is_closed(connection: Any) -> bool:
    """Whether the server has closed an idle connection."""
    reader = getattr(connection, "_reader", None)
    return reader is not None and (reader.at_eof() or reader.exception() is not None)


async def _disconnect(connection: Any) -> None:
    writer = getattr(connection, "_writer", None)
    if writer is not None:
        writer.transport.abort()  # an orderly close would wait for a peer that may be gone
    with contextlib.suppress(redis.RedisError, OSError):
        await connection.disconnect()


@contextlib.contextmanager
def registered(futures: set[asyncio.Future[None]]) -> Iterator[None]:
    """Adds a future to the set while the block runs, so that others can wait for its end."""
    future = asyncio.get_running_loop().create_future()
    futures.add(future)
    try:
        yield
    finally:
        futures.remove(future)
        future.set_result(None)


async def drain(tasks: set[asyncio.Future[None]]) -> None:
    """Waits for these tasks, and for the tasks that they start in turn."""
    for _ in range(2):  # no more, so that a busy program cannot keep the caller waiting
        if tasks:
            await asyncio.wait(set(tasks))
