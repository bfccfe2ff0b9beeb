"""Arguments, replies and errors of the Q.* commands, without any I/O."""

import logging
import math
import os
import random
import time
from collections.abc import Mapping
from contextvars import ContextVar
from datetime import timedelta
from typing import Any, Literal, TypedDict

from redis import exceptions

from ._errors import NotLeased, QueueConnectionError, QueueError, QueueFull, QueueShutDown

LOG = logging.getLogger("mini_redis")
DEFAULT_URL = "redis://localhost:6379"

#: A blocking command waits this long at a time, so that a silent connection is noticed.
POLL = 1.0
#: How long a reply may take, unless the URL has a socket_timeout.
REPLY_TIMEOUT = 10.0
#: How long a command is repeated. The server remembers the token of a put for two minutes.
PATIENCE = 60.0

IN_HANDLER = ContextVar("mini_redis_in_handler", default=False)

Command = tuple[Any, ...]


class PutOptions(TypedDict, total=False):
    """The options of Q.PUT, with times in seconds."""

    id: str
    priority: int
    delay: float
    group: str
    ttl: float
    max_deliveries: int
    time_limit: float
    headers: Mapping[str, str]


class QueueOptions(TypedDict, total=False):
    """The options of Q.CREATE, with times in seconds."""

    order: Literal["fifo", "lifo", "priority"]
    lease: float
    max_deliveries: int
    dead_letter: str
    dedup: float
    backoff: float
    factor: float
    max_backoff: float
    jitter: int
    isolate: float
    results: float
    time_limit: float
    max_leased: int
    group_leased: int
    group_dead: Literal["skip", "hold"]
    rate: int
    rate_window: float
    group_rate: int
    group_window: float
    dead_age: float
    max_dead: int
    idle: float


def millis(duration: float | timedelta) -> int:
    """A number means seconds. Rounds up, since 0 would disable most options."""
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    return math.ceil(round(seconds * 1000, 6))


def option_words(options: Mapping[str, Any], known: type) -> Command:
    """Translates keyword arguments. Of the options in `known`, the floats are times."""
    words: list[Any] = []
    for name, value in options.items():
        if name not in known.__annotations__:
            raise TypeError(f"unknown option {name!r}: use {', '.join(known.__annotations__)}")
        if value is None:
            continue
        if name == "headers":
            words += [word for header in value.items() for word in ("HEADER", *header)]
        else:
            is_time = known.__annotations__[name] is float and name != "factor"
            keyword = "MAX" if name == "max_backoff" else name.replace("_", "").upper()
            words += [keyword, millis(value) if is_time else value]
    return tuple(words)


def put_command(queue: str, payload: bytes, options: PutOptions) -> Command:
    """A put that is safe to repeat. That of a handler may use a full server's reserve."""
    words = ("Q.PUT", queue, payload, *option_words(options, PutOptions))
    return (*words, "TOKEN", os.urandom(16).hex(), *(["FOLLOWUP"] if IN_HANDLER.get() else []))


def job_id(reply: bytes | int) -> str | None:
    return text(reply) if isinstance(reply, bytes) else None


def text(reply: bytes) -> str:
    return reply.decode(errors="backslashreplace")


def fields(reply: Any) -> dict[str, Any]:
    """A map in a reply of RESP2 or RESP3."""
    pairs = reply.items() if isinstance(reply, dict) else zip(reply[::2], reply[1::2])
    return {name if isinstance(name, str) else text(name): value for name, value in pairs}


# redis-py removes the code from ERR, and from the errors for which its version has a class.
_CODES = {
    "AskError": "ASK",
    "AuthenticationError": "NOAUTH",
    "BusyLoadingError": "LOADING",
    "ClusterCrossSlotError": "CROSSSLOT",
    "ClusterDownError": "CLUSTERDOWN",
    "MasterDownError": "MASTERDOWN",
    "MovedError": "MOVED",
    "NoPermissionError": "NOPERM",
    "OutOfMemoryError": "OOM",
    "ReadOnlyError": "READONLY",
    "TryAgainError": "TRYAGAIN",
}
_TRANSIENT = "BUSY CLUSTERDOWN LOADING MASTERDOWN MISCONF NOREPLICAS READONLY TRYAGAIN".split()
_OTHERS = "DENIED JOBCANCELLED JOBDEAD JOBDONE NOQUEUE NORESULT WRONGPASS WRONGTYPE".split()
_TYPES = {"NOTLEASED": NotLeased, "QUEUEFULL": QueueFull, "QUEUESHUTDOWN": QueueShutDown}


class Retries:
    """The attempts of one command, with exponential backoff."""

    def __init__(self, command: Command, patience: float) -> None:
        self._subject = f"{command[0]} {command[1]}"
        self._deadline = time.monotonic() + patience
        self._pause = 0.02
        self._next_warning = 0.0

    def pause_after(self, failure: Exception) -> float:
        """Returns the time until the next attempt, or raises our exception if there is none."""
        if isinstance(failure, exceptions.RedisError):
            # A server that lacks AUTH or HELLO quotes their arguments.
            failure.args = (str(failure).partition(", with args beginning with")[0],)
        code = _CODES.get(type(failure).__name__)
        message = f"{code} {failure}" if code else str(failure) or type(failure).__name__
        if code or isinstance(failure, exceptions.ResponseError):
            code = message.partition(" ")[0]
            if code not in (*_CODES.values(), *_TRANSIENT, *_TYPES, *_OTHERS):
                message = f"ERR {message}"
            elif code in ("MOVED", "ASK"):
                message += ": connect to the leader-port of a replication group, not to a cluster"
            if code not in _TRANSIENT:
                raise _TYPES.get(code, QueueError)(message) from None
        elif isinstance(failure, exceptions.DataError):
            raise TypeError(f"{self._subject}: {message}") from None
        now = time.monotonic()
        if now >= self._deadline:
            raise QueueConnectionError(f"{self._subject} has failed: {message}") from failure
        if now >= self._next_warning and self._pause > 0.02:  # once is just a stale connection
            self._next_warning = now + 30
            LOG.warning("%s has failed, retrying: %s", self._subject, message)
        self._pause = min(2 * self._pause, 1.0)
        return self._pause * random.uniform(0.5, 1)
