"""The exceptions. Those that asyncio has are asyncio's own."""

import re
import sys
from asyncio import QueueEmpty as QueueEmpty
from asyncio import QueueFull as QueueFull

#: The prefix for the path of a page in messages. A placeholder until the first release.
DOCS_URL = "https://github.com/mini-redis/mini-redis/blob/main/"

if sys.version_info >= (3, 13):
    from asyncio import QueueShutDown as QueueShutDown
else:

    class QueueShutDown(Exception):
        """A put to a queue that is shut down, or a get from one that is also empty."""


#: Control characters, line separators, changes of the text's direction, and lone surrogates.
_UNSAFE = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")


def escape(text: str) -> str:
    """For a message: text that a producer may have chosen, which must not forge a line of a log."""
    return _UNSAFE.sub(lambda match: ascii(match[0])[1:-1], text)


class QueueError(Exception):
    """The server has refused a command."""

    @property
    def code(self) -> str:
        """The first word of the server's error, such as NOPERM, OOM or JOBDEAD."""
        return str(self).partition(" ")[0]


class QueueConnectionError(QueueError, ConnectionError):
    """The outcome is unknown: a reply is lost, no server has answered, or the queue is closed.

    After a lost reply, `retry`, `retry_all`, `wake_all`, `wake_group`, `erase_group` and `delete`
    raise it, and so do `cancel`, `unrepeat`, `send` and `get_nowait` unless their repetition
    succeeds.
    """


class IdTaken(QueueError):
    """No job of a batch was put, because a job has one of its `ids`, or had it within `dedup`."""


class NotLeased(QueueError):
    """The job was cancelled, or delivered to another worker."""


class DoNotRetry(Exception):
    """Raise it in a handler to make the job dead at once, or in a step to fail that for good."""


class RetryLater(Exception):
    """Raise it in a handler to run the job again after a delay, without using an attempt."""

    def __init__(self, delay: float) -> None:
        super().__init__(delay)
        self.delay = delay


class StepFailed(Exception):
    """The work of Steps.run has raised DoNotRetry, in this delivery or an earlier one.

    The failure is stored, so every delivery raises it again, and the handler can safely go on to a
    fallback. If it leaves the handler, the job is dead until it is retried from that step.
    """

    def __init__(self, step: str, error: str) -> None:
        super().__init__(step, error)
        self.step = step
        #: The name of the DoNotRetry's class, and the first 1,000 characters of its message.
        self.error_type, _, self.error_message = error.partition(": ")
        self._error = error
        self._original: BaseException | None = None  # no __cause__, since a replay has none

    def __str__(self) -> str:
        return escape(f"step {self.step} has failed with {self._error}")


class WaitFailed(DoNotRetry):
    """A wait has ended badly, and would do so again in every delivery."""

    def __init__(self, message: str, step: str) -> None:
        super().__init__(escape(message))
        self.step = step


class ChildFailed(WaitFailed):
    """A child of Steps.gather is dead, cancelled or lost, or has not finished in time."""


class StepTimeout(WaitFailed, TimeoutError):
    """The timeout of Steps.await_ or Steps.gather has passed."""


class GatherTimeout(ChildFailed, StepTimeout):
    """The timeout of a gather has cancelled children."""


class UndecodableValue(WaitFailed, ValueError):
    """The value that a job has just received cannot be decoded."""


class StepCancelled(Exception):
    """The error of a delivery whose handler has cancelled a step, and has tried to go on."""


class Suspension(BaseException):
    """Ends a handler whose step has to wait, or will be retried. It passes `except Exception`."""
