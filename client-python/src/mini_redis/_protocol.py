"""Arguments, replies and errors of the Q.* commands, without any I/O."""

import enum
import logging
import math
import os
import random
import time
from collections.abc import Mapping, Sequence
from contextvars import ContextVar
from datetime import timedelta
from typing import Any, Literal, TypedDict

from redis import exceptions

from ._errors import (
    IdTaken,
    NotLeased,
    QueueConnectionError,
    QueueError,
    QueueFull,
    QueueShutDown,
    escape,
)
from ._tracebacks import escape_traceback, reachable

LOG = logging.getLogger("mini_redis")
LOG.addFilter(escape_traceback)
DEFAULT_URL = "redis://localhost:6379"

#: A blocking command waits this long at a time, so that a silent connection is noticed.
POLL = 1.0
#: How long a reply may take, unless the URL has a socket_timeout.
REPLY_TIMEOUT = 10.0
#: How long a command is repeated. The server remembers the token of a put for two minutes.
PATIENCE = 60.0

#: In a worker's handler and in whatever that starts, the Lease of its job.
HANDLED = ContextVar[Any]("mini_redis_handled", default=None)

Command = tuple[Any, ...]

_FOR_EACH_JOB = ("ids", "costs")


class _SharedOptions(TypedDict, total=False):
    """The options that puts and gathers have."""

    priority: int
    group: str
    cost: int
    headers: Mapping[str, str]


class GatherOptions(_SharedOptions, total=False):
    """The options of the children of Q.GATHER. `costs` has one for each child."""

    costs: Sequence[int]


class JobOptions(_SharedOptions, total=False):
    """The options that Q.PUT and Q.MPUT have, with times in seconds."""

    delay: float
    ttl: float
    max_deliveries: int
    time_limit: float


class BatchOptions(JobOptions, total=False):
    """The options of Q.MPUT. `ids` and `costs` have one element for each job."""

    ids: Sequence[str]
    costs: Sequence[int]


class PutOptions(JobOptions, total=False):
    """The options of Q.PUT, with times in seconds."""

    id: str
    replace: bool
    max_delay: float
    reset: bool


class RepeatOptions(TypedDict, total=False):
    """The options of Q.REPEAT: `every` in seconds, or `cron`."""

    every: float
    cron: str
    zone: str
    missed: Literal["skip", "run"]
    group: str
    priority: int


class QueueOptions(TypedDict, total=False):
    """The options of Q.CREATE, with times in seconds."""

    order: Literal["fifo", "lifo", "priority"]
    lease: float
    max_deliveries: int
    dead_letter: str
    dedup: float
    backoff: float
    backoff_factor: float
    backoff_max: float
    jitter: int
    results: float
    history_bytes: int
    time_limit: float
    max_leased: int
    group_leased: int
    group_active: int
    group_dead: Literal["skip", "hold"]
    group_size: int
    rate: int
    cost_rate: int
    rate_window: float
    group_rate: int
    group_window: float
    dead_age: float
    max_dead: int
    idle: float


class GroupOptions(TypedDict, total=False):
    """The options of Q.ALTERGROUP. A limit replaces that of the queue, and 0 means none."""

    group_leased: int
    group_active: int
    group_size: int
    group_rate: int
    weight: int


class SendResult(enum.Enum):
    """What has become of a value that was sent to a job. Only ACCEPTED is true."""

    #: The job has this value, from this call or from an earlier one with the same bytes.
    ACCEPTED = "accepted"
    #: An earlier value counts. If the job has finished, that may be the same one.
    ALREADY_SENT = "already sent"
    #: The wait has timed out.
    TOO_LATE = "too late"
    #: The job or its queue is unknown, or the job has finished without awaiting the value.
    NO_SUCH_JOB = "no such job"

    def __bool__(self) -> bool:
        return self is SendResult.ACCEPTED


def send_result(reply: int | QueueError) -> SendResult:
    if isinstance(reply, int):
        return SendResult.ACCEPTED if reply else SendResult.ALREADY_SENT
    if reply.code not in ("TIMEDOUT", "NOJOB", "NOQUEUE"):
        raise reply
    return SendResult.TOO_LATE if reply.code == "TIMEDOUT" else SendResult.NO_SUCH_JOB


def millis(duration: float | timedelta) -> int:
    """A number means seconds. Rounds up, since 0 would disable most options."""
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    return math.ceil(round(seconds * 1000, 6))


def option_words(options: Mapping[str, Any], known: type) -> Command:
    """Translates keyword arguments. Of the options in `known`, the floats are times."""
    words: list[Any] = []
    if unknown := options.keys() - known.__annotations__.keys():
        raise TypeError(f"unknown option {min(unknown)!r}: use {', '.join(known.__annotations__)}")
    for name, kind in known.__annotations__.items():  # in the order of the command's syntax
        if (value := options.get(name)) is None:
            continue
        keyword = name.removeprefix("backoff_").replace("_", "").upper()
        if name == "headers":
            words += [word for header in value.items() for word in ("HEADER", *header)]
        elif name in _FOR_EACH_JOB:
            words += [keyword, len(value), *value]
        elif name == "cost":  # a server before feature version 3 refuses even the default
            words += [] if value == 1 else [keyword, value]
        elif name == "delay":  # one that has passed means now
            words += [keyword, max(0, millis(value))]
        elif kind is bool:
            words += [keyword] if value else []
        else:
            words += [keyword, millis(value) if kind is float and keyword != "FACTOR" else value]
    return tuple(words)


def check_one_for_each(options: Mapping[str, Any], jobs: int) -> None:
    for name in _FOR_EACH_JOB:
        if (values := options.get(name)) is None:
            continue
        if isinstance(values, str | bytes) or not isinstance(values, Sequence):
            raise TypeError(f"{name} must be a list or a tuple, not a {type(values).__name__}")
        if len(values) != jobs:
            raise ValueError(f"{jobs} jobs need as many {name}, had {len(values)}")
    if options.get("cost") is not None and options.get("costs") is not None:
        raise TypeError("pass either cost or costs")


def optional(keyword: str, value: Any) -> Command:
    return () if value is None else (keyword, value)


def put_command(queue: str, payload: bytes, options: Mapping[str, Any]) -> Command:
    return ("Q.PUT", queue, payload, *option_words(options, PutOptions), *_put_words())


def put_all_command(queue: str, payloads: list[bytes], options: BatchOptions) -> Command:
    check_one_for_each(options, len(payloads))
    words = (*option_words(options, BatchOptions), *_put_words())
    return ("Q.MPUT", queue, *words, "VALUES", len(payloads), *payloads)


def batch_ids(queue: str, reply: list[bytes] | int) -> list[str]:
    if isinstance(reply, int):
        raise IdTaken(f"IDTAKEN an ID is taken in queue {escape(queue)}, so no job was put")
    return [text(id) for id in reply]


def alter_group_command(queue: str, group: str, options: GroupOptions) -> Command:
    if not (words := option_words(options, GroupOptions)):
        raise TypeError("alter_group needs an option: to remove those of a group, use reset_group")
    return ("Q.ALTERGROUP", queue, group, *words)


def _put_words() -> Command:
    """Makes a put safe to repeat. That of a handler may use a full server's reserve."""
    return ("TOKEN", os.urandom(16).hex(), *(["FOLLOWUP"] if HANDLED.get() else []))


def with_wait(command: Command, *wait: Any) -> Command:
    """Adds an option such as TIMEOUT or NOWAIT to a blocking command."""
    return (*command[:2], *wait, *command[2:]) if command[0] == "Q.MPUT" else (*command, *wait)


def job_id(reply: bytes | int) -> str | None:
    return text(reply) if isinstance(reply, bytes) else None


def text(reply: bytes) -> str:
    return reply.decode(errors="backslashreplace")


def fields(reply: Any) -> dict[str, Any]:
    """A map in a reply of RESP2 or RESP3."""
    pairs = reply.items() if isinstance(reply, dict) else zip(reply[::2], reply[1::2])
    return {name if isinstance(name, str) else text(name): value for name, value in pairs}


def description(reply: Any) -> dict[str, Any]:
    """The map of a job, a step or a schedule, in which only payloads and values stay bytes."""

    def is_map(value: Any) -> bool:
        if isinstance(value, list) and len(value) % 2 == 0:
            return all(isinstance(name, bytes) for name in value[::2])
        return isinstance(value, dict)

    def readable(value: Any) -> Any:
        if isinstance(value, list):
            return [description(v) if is_map(v) else readable(v) for v in value]
        return text(value) if isinstance(value, bytes) else value

    return {
        name: value if name in ("payload", "value") else readable(value)
        for name, value in fields(reply).items()
    }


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
# The reference declares these texts of the server stable; any other wording may change.
_OUTCOME_UNKNOWN = "the outcome is unknown"
GROUP_LIMITS = (
    "QUEUEFULL the group is full",
    "BATCHTOOLARGE the batch is larger than the queue's GROUPSIZE",
)
_TRANSIENT = "BUSY CLUSTERDOWN LOADING MASTERDOWN MISCONF NOREPLICAS READONLY TRYAGAIN".split()
_OTHERS = (
    "DENIED JOBCANCELLED JOBDEAD JOBDONE NOJOB NOQUEUE NORESULT TIMEDOUT WRONGPASS WRONGTYPE"
).split()
_TYPES = {
    "NOTLEASED": NotLeased,
    "QUEUEFULL": QueueFull,
    "BATCHTOOLARGE": QueueFull,
    "QUEUESHUTDOWN": QueueShutDown,
}

#: Not repeated after a lost reply, since they would change other jobs.
_ONCE = ("Q.RETRY", "Q.PURGE", "DEL")
#: Their repetition proves only success: a lost attempt may be why it finds nothing to do.
_CHANGES = ("Q.CANCEL", "Q.RESUME", "Q.SEND", "Q.UNREPEAT")


def _remove_quoted_arguments(failure: BaseException) -> None:
    """A server that lacks HELLO or AUTH quotes their arguments, and so the password.

    redis-py tries AUTH while it handles the error of HELLO, which makes that error the context of
    whatever fails next, also of a timeout.
    """
    for error in reachable(failure):
        if isinstance(error, exceptions.RedisError):
            start, quotes, _ = str(error).partition(", with args beginning with")
            if quotes:
                error.args = (start,)


class Retries:
    """The attempts of one command, with exponential backoff.

    After an attempt that may have run, a repetition must not report that one's work as a failure.
    """

    def __init__(self, command: Command, patience: float) -> None:
        self._subject = escape(f"{command[0]} {command[1]}")
        self._deadline = time.monotonic() + patience
        self._pause = 0.02
        self._command = command
        self._may_have_run = False
        self._next_warning = 0.0
        #: Whether it needs a new connection, since a stale one would look like a lost reply.
        self.reconnects = command[0] in _ONCE
        #: Of the last attempt. The first one does not count: its connection may just be stale.
        self.failure: QueueConnectionError | None = None

    def checked(self, reply: Any) -> Any:
        """Returns the reply, unless a lost attempt has made it meaningless."""
        name, last = self._command[0], self._command[-1]
        if self._may_have_run and not reply:
            if name in _CHANGES or (name, last) == ("Q.GET", "NOWAIT"):
                raise self._unknown()
        return reply

    def _may_hide_success(self, code: str) -> bool:
        if self._command[0] in ("Q.PUT", "Q.MPUT"):
            return code in ("OOM", "NOPERM", "NOAUTH")  # they come before the check of its token
        return self._command[0] in _CHANGES and code != "TIMEDOUT"

    def _unknown(self) -> QueueConnectionError:
        return QueueConnectionError(f"the reply to {self._subject} is lost, and it may have run")

    def pause_after(self, failure: Exception, was_sent: bool) -> float:
        """Returns the time until the next attempt, or raises our exception if there is none."""
        _remove_quoted_arguments(failure)
        if isinstance(failure, exceptions.RedisError):
            failure.args = (escape(str(failure)),)  # it may quote an ID
        code = _CODES.get(type(failure).__name__)
        message = f"{code} {failure}" if code else str(failure) or type(failure).__name__
        if code or isinstance(failure, exceptions.ResponseError):
            code = message.partition(" ")[0]
            if code not in (*_CODES.values(), *_TRANSIENT, *_TYPES, *_OTHERS):
                message = f"ERR {message}"
            elif code in ("MOVED", "ASK"):
                message += ": connect to the leader-port of a replication group, not to a cluster"
            if code not in _TRANSIENT:
                if self._may_have_run and self._may_hide_success(code):
                    raise self._unknown() from failure
                raise _TYPES.get(code, QueueError)(message) from None
            self._may_have_run |= message.endswith(_OUTCOME_UNKNOWN)  # a deposed leader
        elif isinstance(failure, exceptions.DataError):
            raise TypeError(f"{self._subject}: {message}") from None
        else:
            self._may_have_run |= was_sent
        if self._may_have_run and self._command[0] in _ONCE:
            raise self._unknown() from failure
        now = time.monotonic()
        if self._pause > 0.02:
            self.failure = QueueConnectionError(f"{self._subject} has failed: {message}")
            if now >= self._deadline:
                raise self.failure from failure
            if now >= self._next_warning:
                self._next_warning = now + 30
                LOG.warning("%s has failed, retrying: %s", self._subject, message)
        self._pause = min(2 * self._pause, 1.0)
        return max(0, min(self._pause * random.uniform(0.5, 1), self._deadline - now))
