"""What an exception means for its job. Causes and the members of exception groups count too."""

import asyncio
import traceback
from collections.abc import Iterator

from ._errors import DoNotRetry, QueueError, RetryLater, StepFailed, Suspension, WaitFailed
from ._protocol import Command, millis

_MAX_SUMMARY = 1000
_MAX_REPORT = 8192


def fail_words(
    error: BaseException | str, step: str | None = None, summary: str | None = None
) -> Command:
    """The arguments of Q.FAIL. `step` is the one whose work has raised the error.

    `summary` replaces the first line, which reaches the job's parent and callers of `result`.
    """
    if isinstance(error, str):
        return ("ERROR", error.encode(errors="replace")[:_MAX_REPORT])
    if (delay := postponement(error)) is not None:
        return release_words(delay)
    chains = _chains(error)
    fatal = [chain for chain in chains if isinstance(_verdict(chain), (DoNotRetry, StepFailed))]
    causes = [each for chain in fatal + chains for each in chain]
    steps = [step] if step else []
    steps += [each.step for each in reversed(causes) if isinstance(each, StepFailed)]
    steps += [each.step for each in causes if isinstance(each, WaitFailed)]
    summary = summary or _summary((fatal or chains)[0])
    report = summary + "\n" + "".join(traceback.format_exception(error))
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


def final_failure(error: BaseException) -> str | None:
    """`type: message` if this exception of a step's work is final, or None if it is transient."""
    for verdict in map(_verdict, _chains(error)):
        if isinstance(verdict, StepFailed):  # of a nested step
            return verdict._error
        if isinstance(verdict, DoNotRetry):
            return _describe(verdict, _MAX_SUMMARY).encode(errors="replace").decode()
    return None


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


def _verdict(chain: list[BaseException]) -> StepFailed | DoNotRetry | RetryLater | None:
    for each in chain:
        if isinstance(each, StepFailed):
            return each
    for each in chain:
        if isinstance(each, (DoNotRetry, RetryLater)):
            return each
        if isinstance(each, QueueError) and each.code == "OOM":
            return RetryLater(1)  # a full server is not the job's fault
    return None


def _summary(chain: list[BaseException]) -> str:
    """The first line of a job's error, which the console shows."""
    parts = [_describe(each, _MAX_SUMMARY // len(chain)) for each in chain]
    return " ".join("; caused by ".join(parts).splitlines())


def _describe(error: BaseException, max_length: int) -> str:
    try:
        return f"{type(error).__name__}: {str(error)[:max_length]}"
    except Exception:  # a broken __str__ must not keep the job from failing
        return type(error).__name__
