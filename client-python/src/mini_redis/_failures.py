"""What an exception means for its job. Causes and the members of exception groups count too."""

import asyncio
import traceback
from collections.abc import Iterator
from typing import TypeGuard

from ._errors import DoNotRetry, QueueError, RetryLater, StepFailed, Suspension, WaitFailed
from ._protocol import Command, millis

_MAX_SUMMARY = 1000
_MAX_REPORT = 8192


def fail_words(error: BaseException | str) -> Command:
    """The arguments of Q.FAIL."""
    if isinstance(error, str):
        return ("ERROR", error.encode(errors="replace")[:_MAX_REPORT])
    if (delay := postponement(error)) is not None:
        return release_words(delay)
    chains = _chains(error)
    fatal = [chain for chain in chains if isinstance(_verdict(chain), DoNotRetry)]
    causes = [each for chain in fatal + chains for each in chain]
    steps = [each.step for each in reversed(causes) if _is_final(each)]
    steps += [each.step for each in causes if isinstance(each, (StepFailed, WaitFailed))]
    report = _summary((fatal or chains)[0]) + "\n" + "".join(traceback.format_exception(error))
    return (
        *fail_words(report),
        *(["DEAD"] if fatal else []),
        *(["STEP", steps[0]] if steps else []),
    )


def release_words(delay: float = 0) -> Command:
    return ("RELEASE", "DELAY", millis(delay)) if delay > 0 else ("RELEASE",)


def postponement(error: BaseException) -> float | None:
    """The delay of a job whose attempt does not count: no member of a group may object."""
    verdicts = [_verdict(chain) for chain in _chains(error)]
    delays = [verdict.delay for verdict in verdicts if isinstance(verdict, RetryLater)]
    return max(delays) if len(delays) == len(verdicts) else None


def is_suspension(error: BaseException) -> bool:
    """Whether a step has ended the handler, and nothing has failed beside it."""
    return all(map(_suspends, _chains(error)))


def is_interruption(error: BaseException) -> bool:
    """Whether this task is being stopped from outside, which says nothing about its job."""
    if isinstance(error, asyncio.CancelledError):
        task = asyncio.current_task()
        return task is None or task.cancelling() > 0
    return isinstance(error, (KeyboardInterrupt, SystemExit, GeneratorExit))


def contains(error: BaseException | None, part: BaseException) -> bool:
    """Whether an exception is another one, or has it among its causes or members."""
    return error is not None and any(part in chain for chain in _chains(error))


def _is_final(error: BaseException) -> TypeGuard[StepFailed]:
    return isinstance(error, StepFailed) and error._is_final


def _chains(error: BaseException) -> list[list[BaseException]]:
    """Each failure with its causes, the outermost first. Suspensions count only if all are."""

    def walk(path: list[BaseException]) -> Iterator[list[BaseException]]:
        last = path[-1]
        cause = last._original if isinstance(last, StepFailed) else last.__cause__
        inner = last.exceptions if isinstance(last, BaseExceptionGroup) else [cause]
        unseen = [each for each in inner if each is not None and each not in path]
        for each in unseen:
            yield from walk([*path, each])
        if not unseen:
            yield [each for each in path if not isinstance(each, BaseExceptionGroup)]

    chains = list(walk([error]))
    return [chain for chain in chains if not _suspends(chain)] or chains


def _suspends(chain: list[BaseException]) -> bool:
    return any(isinstance(each, Suspension) for each in chain)


def _verdict(chain: list[BaseException]) -> DoNotRetry | RetryLater | None:
    if any(map(_is_final, chain)):
        return DoNotRetry()
    for each in chain:
        if isinstance(each, (DoNotRetry, RetryLater)):
            return each
        if isinstance(each, QueueError) and each.code == "OOM":
            return RetryLater(1)  # a full server is not the job's fault
    return None


def _summary(chain: list[BaseException]) -> str:
    """The first line of a job's error, which the console shows."""
    chain = [each for each in chain if not isinstance(each, StepFailed) or each._is_final] or chain
    parts = [f"{type(each).__name__}: {each}"[: _MAX_SUMMARY // len(chain)] for each in chain]
    return " ".join("; caused by ".join(parts).splitlines())
