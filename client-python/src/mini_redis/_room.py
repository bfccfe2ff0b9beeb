"""How puts wait for room in a full queue or a full job group."""

import asyncio
import contextlib
import random
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from typing import Any

from ._errors import QueueFull
from ._lease import Lease
from ._protocol import GROUP_LIMITS, HANDLED, POLL, Command, text, with_wait

#: So many full groups wait on a connection of their own. The others ask again after a pause.
_MAX_BLOCKED_GROUPS = 8
_FIRST_PAUSE = 0.01


class Put:
    """A Q.PUT or Q.MPUT, which may come from a running job of its own group."""

    def __init__(self, command: Command, group: str | None, held: Iterable[Lease] = ()) -> None:
        """`held` are the jobs that the caller runs, apart from that of its handler."""
        self.command = command
        self.group = group
        running: list[Lease | None] = [HANDLED.get(), *held]
        #: Nothing else could drain that group, so its limit does not apply.
        self.by_job = next(
            (
                text(lease.id)
                for lease in running
                if lease and group and (lease.queue, lease.group) == (command[1], group)
            ),
            None,
        )

    def passes_limit(self, error: QueueFull) -> bool:
        """Names the running job if the error is about its group, and returns whether it has.

        The first attempt leaves that out, since a server without GROUPSIZE would refuse the word.
        """
        if self.by_job is None or not is_about_group(error):
            return False
        self.command, self.by_job = with_wait(self.command, "BYJOB", self.by_job), None
        return True

    async def send_nowait(self, send: Callable[[Command], Awaitable[Any]]) -> Any:
        while True:
            try:
                return await send(with_wait(self.command, "NOWAIT"))
            except QueueFull as error:
                if not self.passes_limit(error):
                    raise


def is_about_group(error: QueueFull) -> bool:
    return str(error).startswith(GROUP_LIMITS)


class _Line:
    """The puts that wait for one group, in order."""

    def __init__(self) -> None:
        self.turn = asyncio.Lock()
        self.length = 0


class Room:
    """The puts of one queue. Each group has its own line, so a full one holds up no other."""

    def __init__(self, send: Callable[[Command, bool], Awaitable[Any]]) -> None:
        """`send` takes a command and whether it blocks. Then its reply is None after a while."""
        self._send = send
        self._queue_turn = asyncio.Lock()
        self._lines: dict[str | None, _Line] = {}
        self._blocked_groups = asyncio.Semaphore(_MAX_BLOCKED_GROUPS)

    async def put(self, put: Put) -> Any:
        reply = None
        if put.by_job or put.group not in self._lines:
            reply = await self._unless_group_is_full(put)
        if reply is None:
            async with self._turn_in(put.group):
                pause = _FIRST_PAUSE
                while (reply := await self._wait_for_group(put, pause)) is None:
                    pause = min(2 * pause, POLL)
        return reply

    async def _attempt(self, put: Put) -> tuple[Any, bool]:
        """The reply, or else None and whether it is the group that is full."""
        try:
            return await put.send_nowait(lambda command: self._send(command, False)), False
        except QueueFull as error:
            if not str(error).startswith("QUEUEFULL"):  # the batch never fits
                raise
            return None, is_about_group(error)

    async def _unless_group_is_full(self, put: Put) -> Any:
        """Waits while the queue is full, but returns None if the group is."""
        reply, is_group_full = await self._attempt(put)
        if reply is None and not is_group_full:
            async with self._queue_turn:
                while reply is None and not is_group_full:
                    reply = await self._send(put.command, True)
                    if reply is None and put.group is not None:  # it may have filled meanwhile
                        reply, is_group_full = await self._attempt(put)
        return reply

    async def _wait_for_group(self, put: Put, pause: float) -> Any:
        if self._blocked_groups.locked():
            reply = await self._unless_group_is_full(put)
            if reply is None:
                await asyncio.sleep(pause * random.uniform(0.5, 1))
            return reply
        async with self._blocked_groups:
            return await self._send(put.command, True)

    @contextlib.asynccontextmanager
    async def _turn_in(self, group: str | None) -> AsyncIterator[None]:
        line = self._lines.setdefault(group, _Line())
        line.length += 1
        try:
            async with line.turn:
                yield
        finally:
            line.length -= 1
            if not line.length:
                del self._lines[group]
