"""Puts jobs from programs without asyncio."""

import contextlib
import math
import os
import time
from collections import deque
from collections.abc import Iterable, Iterator
from typing import Any, Generic, Self, TypeVar, Unpack, overload

import redis

from . import _durability
from ._codecs import JSON, Codec, encode_value
from ._errors import QueueError, QueueFull
from ._protocol import (
    DEFAULT_URL,
    PATIENCE,
    POLL,
    REPLY_TIMEOUT,
    BatchOptions,
    Command,
    GroupOptions,
    JobOptions,
    PutOptions,
    Retries,
    SendResult,
    alter_group_command,
    batch_ids,
    job_id,
    millis,
    put_all_command,
    put_command,
    send_result,
    with_wait,
)
from ._room import Put
from ._url import connection_pool

T = TypeVar("T")

#: The reply to a call's last attempt may take this long, although its timeout has passed.
_LAST_REPLY = 1.5


class Producer(Generic[T]):
    """The blocking `put` of a queue, as in queue.Queue. Threads can share it.

    Without a server, each method raises QueueConnectionError after `timeout` seconds, and at the
    latest after a minute. A server that is silent gets another 1.5 seconds.
    """

    def __init__(self, name: str, *, url: str = DEFAULT_URL, codec: Codec[T] = JSON) -> None:
        self.name = name
        self.codec = codec
        self._url = url
        # The pool itself would connect with one timeout for all calls.
        pool = connection_pool(redis.ConnectionPool, url)
        self._connection_class = pool.connection_class
        self._settings = pool.connection_kwargs
        self._idle: deque[Any] = deque()

    @overload
    def put(
        self, item: T, *, timeout: float | None = None, **options: Unpack[JobOptions]
    ) -> str: ...

    @overload
    def put(
        self, item: T, *, timeout: float | None = None, **options: Unpack[PutOptions]
    ) -> str | None: ...

    def put(self, item: T, *, timeout: float | None = None, **options: Any) -> str | None:
        """Adds a job, and returns its ID, or None if the given ID is taken.

        Raises QueueFull if the queue or the group stays full for `timeout` seconds.
        """
        command = put_command(self.name, self.codec.encode(item), options)
        return job_id(self._put(Put(command, options.get("group")), timeout))

    def put_nowait(self, item: T, **options: Unpack[PutOptions]) -> str | None:
        """Like `put`, but waits neither for room nor for a server that is down."""
        return self.put(item, timeout=0, **options)

    def put_all(
        self, items: Iterable[T], *, timeout: float | None = None, **options: Unpack[BatchOptions]
    ) -> list[str]:
        """Like `put`, for all of these jobs or none. Raises IdTaken if one of `ids` is taken."""
        payloads = [self.codec.encode(item) for item in items]
        put = Put(put_all_command(self.name, payloads, options), options.get("group"))
        return batch_ids(self.name, self._put(put, timeout)) if payloads else []

    def send(
        self,
        id: str,
        name: str,
        value: Any,
        *,
        codec: Codec[Any] = JSON,
        timeout: float | None = None,
    ) -> SendResult:
        """See Queue.send."""
        command = ("Q.SEND", self.name, id, name, encode_value(codec, value))
        try:
            return send_result(self._call(command, _deadline(timeout)))
        except QueueError as error:
            return send_result(error)

    def cancel(self, id: str, *, timeout: float | None = None) -> bool:
        """See Queue.cancel."""
        return bool(self._call(("Q.CANCEL", self.name, id), _deadline(timeout)))

    def alter_group(
        self, group: str, *, timeout: float | None = None, **options: Unpack[GroupOptions]
    ) -> None:
        """See Queue.alter_group. The queue must exist."""
        self._call(alter_group_command(self.name, group, options), _deadline(timeout))

    def reset_group(self, group: str, *, timeout: float | None = None) -> None:
        """See Queue.reset_group."""
        self._call(("Q.ALTERGROUP", self.name, group, "RESET"), _deadline(timeout))

    def close(self) -> None:
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop().disconnect()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _put(self, put: Put, timeout: float | None) -> Any:
        reply = self._send_put(put, timeout)
        if _durability.is_first_to_ask(self._url):
            try:
                _durability.answered(self.name, self._call(("Q.INFO", self.name), _deadline(0)))
            except Exception as error:  # the put has succeeded
                _durability.failed(self._url, error)
        return reply

    def _send_put(self, put: Put, timeout: float | None) -> Any:
        deadline, reply = _deadline(timeout), None
        while reply is None:
            if put.by_job:  # only an error tells whether it is its own group that is full
                try:
                    return self._call(with_wait(put.command, "NOWAIT"), deadline)
                except QueueFull as error:
                    put.passes_limit(error)
            reply = self._call(put.command, deadline, blocking=True)
        return reply

    def _call(self, command: Command, deadline: float, blocking: bool = False) -> Any:
        retries = Retries(command, min(PATIENCE, deadline - time.monotonic()))
        while True:
            left = deadline - time.monotonic()
            wait = ("TIMEOUT", max(1, millis(min(left, POLL)))) if left > 0 else ("NOWAIT",)
            was_sent = False
            try:
                with self._connected(max(0.01, left + _LAST_REPLY)) as connection:
                    was_sent = True
                    connection.send_command(*(with_wait(command, *wait) if blocking else command))
                    reply = connection.read_response()
            except (redis.RedisError, OSError) as failure:
                pause = retries.pause_after(failure, was_sent)
            else:
                return retries.checked(reply)
            self.close()  # the other connections may lead to a deposed leader
            time.sleep(pause)

    @contextlib.contextmanager
    def _connected(self, limit: float) -> Iterator[Any]:
        connection = self._take_connection()
        try:
            for name in ("socket_timeout", "socket_connect_timeout"):
                setattr(connection, name, min(limit, self._settings.get(name) or REPLY_TIMEOUT))
            connection.connect()
            connection._sock.settimeout(connection.socket_timeout)  # redis-py sets it only once
            connection.can_read()  # raises if it is stale, which would look like a lost reply
            yield connection
        except BaseException as error:
            if not isinstance(error, redis.ResponseError):
                connection.disconnect()
            raise
        finally:
            self._idle.append(connection)

    def _take_connection(self) -> Any:
        with contextlib.suppress(IndexError):
            while True:
                if (connection := self._idle.pop()).pid == os.getpid():  # not from before a fork
                    return connection
        return self._connection_class(**self._settings)


def _deadline(timeout: float | None) -> float:
    return time.monotonic() + (math.inf if timeout is None else max(0, timeout))
