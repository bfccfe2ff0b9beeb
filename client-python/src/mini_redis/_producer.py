"""Puts jobs from programs without asyncio."""

import math
import time
from typing import Any, Generic, Self, TypeVar, Unpack

import redis

from ._codecs import JSON, Codec
from ._protocol import (
    DEFAULT_URL,
    PATIENCE,
    POLL,
    REPLY_TIMEOUT,
    PutOptions,
    Retries,
    job_id,
    millis,
    put_command,
)
from ._url import connection_pool

T = TypeVar("T")


class Producer(Generic[T]):
    """The blocking `put` of a queue, as in queue.Queue. Threads can share it."""

    def __init__(self, name: str, *, url: str = DEFAULT_URL, codec: Codec[T] = JSON) -> None:
        self.name = name
        self.codec = codec
        self._pool = connection_pool(
            redis.ConnectionPool,
            url,
            socket_timeout=REPLY_TIMEOUT,
            socket_connect_timeout=REPLY_TIMEOUT,
        )
        self._client: Any = redis.Redis(connection_pool=self._pool)

    def put(
        self, item: T, *, timeout: float | None = None, **options: Unpack[PutOptions]
    ) -> str | None:
        """Adds a job, and returns its ID, or None if the given ID is taken.

        Raises QueueFull if the queue stays full for `timeout` seconds.
        """
        command = put_command(self.name, self.codec.encode(item), options)
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        while (left := deadline - time.monotonic()) > 0:
            if (
                reply := self._call(*command, "TIMEOUT", max(1, millis(min(left, POLL))))
            ) is not None:
                return job_id(reply)
        return job_id(self._call(*command, "NOWAIT"))

    def put_nowait(self, item: T, **options: Unpack[PutOptions]) -> str | None:
        """Like `put`, but raises QueueFull at once."""
        return self.put(item, timeout=0, **options)

    def close(self) -> None:
        self._pool.disconnect()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _call(self, *command: Any) -> Any:
        retries = Retries(command, PATIENCE)
        while True:
            try:
                return self._client.execute_command(*command)
            except (redis.RedisError, OSError) as failure:
                time.sleep(retries.pause_after(failure))
                self._pool.disconnect(inuse_connections=False)  # they may lead to a deposed leader
