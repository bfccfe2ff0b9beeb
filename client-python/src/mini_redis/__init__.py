"""The job queue of Mini-Redis, with the interface of asyncio.Queue. All times are in seconds."""

from ._codecs import BYTES, JSON, TEXT, Codec
from ._errors import (
    ChildFailed,
    DoNotRetry,
    IdTaken,
    NotLeased,
    QueueConnectionError,
    QueueEmpty,
    QueueError,
    QueueFull,
    QueueShutDown,
    RetryLater,
    StepFailed,
    StepTimeout,
)
from ._job import Job
from ._producer import Producer
from ._protocol import GroupOptions, PutOptions, QueueOptions, SendResult
from ._queue import Queue
from ._steps import ChildOutcome, Steps
from ._worker import Worker

__all__ = [
    "BYTES",
    "JSON",
    "TEXT",
    "ChildFailed",
    "ChildOutcome",
    "Codec",
    "DoNotRetry",
    "GroupOptions",
    "IdTaken",
    "Job",
    "NotLeased",
    "Producer",
    "PutOptions",
    "Queue",
    "QueueConnectionError",
    "QueueEmpty",
    "QueueError",
    "QueueFull",
    "QueueOptions",
    "QueueShutDown",
    "RetryLater",
    "SendResult",
    "StepFailed",
    "StepTimeout",
    "Steps",
    "Worker",
]
