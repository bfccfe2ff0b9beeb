"""The connections of a queue, and the tasks that use them.

A task of the program never does I/O itself. It waits for a task of the link, which its
cancellation does not reach, so no reply is dropped halfway. A blocking command is interrupted by
closing the sending half of its socket: the server then ends the wait, but a reply that is already
on its way still arrives. Unlike CLIENT UNBLOCK, that needs no permission. TLS cannot do it, and
waits for the command's own short timeout.
"""

import asyncio
import contextlib
import math
from collections.abc import Callable, Coroutine
from typing import Any

import redis.asyncio

from ._connection import without_default_pool
from ._errors import QueueConnectionError
from ._protocol import POLL, REPLY_TIMEOUT, Command, Retries, millis, with_wait
from ._url import connection_pool

_MAX_CONCURRENT = 32
#: These commands have a limit of their own, so that they never wait behind those of handlers.
_OF_LEASES = ("Q.EXTEND", "Q.CHECK", "Q.DONE", "Q.FAIL")


class Request:
    """One command. Its reply is None if it was blocking and has timed out, or was abandoned."""

    def __init__(self, command: Command, patience: float, blocking: bool, prelude: Command) -> None:
        self.command = with_wait(command, "TIMEOUT", millis(POLL)) if blocking else command
        self.prelude = prelude
        self.was_sent = False  # in the last attempt
        self.retries = Retries(command, patience)
        self.blocking = blocking
        self.abandoned = False
        self.interrupted = False
        self.connection: Any = None

    def interrupt(self) -> None:
        writer = getattr(self.connection, "_writer", None)  # redis-py has no method for this
        if self.blocking and writer is not None and writer.can_write_eof():
            self.interrupted = True
            with contextlib.suppress(OSError):
                writer.write_eof()

    def abandon(self) -> None:
        self.abandoned = True
        self.interrupt()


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
        self._settings["socket_timeout"] = None
        self._idle: list[Any] = []
        self._slots = asyncio.Semaphore(_MAX_CONCURRENT)
        self._lease_slots = asyncio.Semaphore(_MAX_CONCURRENT)
        self._running: dict[asyncio.Task[Any], Request] = {}
        self.loop = asyncio.get_running_loop()
        self.closed = False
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
        unwanted: Callable[[Any], None] = lambda reply: None,
    ) -> Any:
        """Returns the reply. If the caller is cancelled, `unwanted` gets it instead.

        `prelude` is sent first in the same round trip, and its reply is ignored.
        """
        self._require_open()
        request = Request(command, patience, blocking, prelude)
        task = self.loop.create_task(self._repeat(request))
        self._running[task] = request
        task.add_done_callback(self._running.pop)
        try:
            await asyncio.wait([task])
        except asyncio.CancelledError:
            request.abandon()

            async def finish() -> None:
                await asyncio.wait([task])
                if not task.cancelled() and task.exception() is None and task.result():
                    unwanted(task.result())

            self.spawn(finish)
            raise
        if task.cancelled():
            self._require_open()
        return task.result()

    def _require_open(self) -> None:
        if self.closed:
            raise QueueConnectionError("the queue is closed")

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
        reusable = request.interrupted = request.was_sent = False
        # The command's own timeout never comes while a test has frozen the server's clock.
        timer = self.loop.call_later(3 * POLL, request.interrupt)
        try:
            async with asyncio.timeout(self._timeout + (3 * POLL if request.blocking else 0)):
                if request.retries.reconnects or _is_closed(connection):
                    await _disconnect(connection)
                await connection.connect()
                if request.abandoned:
                    reusable = True
                    return None
                commands = filter(None, (request.prelude, request.command))
                packed = connection.pack_commands(commands)
                request.was_sent = True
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
            timer.cancel()
            request.connection = None
            if reusable and not request.interrupted and not self.closed:
                self._idle.append(connection)
            else:
                await _disconnect(connection)

    async def _drop_idle(self) -> None:
        while self._idle:
            await _disconnect(self._idle.pop())

    def interrupt_all(self) -> None:
        for request in self._running.values():
            request.interrupt()

    async def close(self) -> None:
        self.closed = True
        tasks = [*self._running, *self._tasks, *self.chores]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        await self._drop_idle()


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


async def drain(tasks: set[asyncio.Future[None]]) -> None:
    """Waits for these tasks, and for the tasks that they start in turn."""
    for _ in range(2):  # no more, so that a busy program cannot keep the caller waiting
        if tasks:
            await asyncio.wait(set(tasks))
