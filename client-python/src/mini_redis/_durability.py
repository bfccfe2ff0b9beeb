"""Warns, once per process and server, if the server's settings would lose jobs in a crash."""

from typing import Any

from ._errors import QueueError, escape
from ._protocol import LOG, fields

_asked: dict[str, object] = {}


def is_first_to_ask(url: str) -> bool:
    """Whether the caller is to send Q.INFO after its put, and to pass on the outcome."""
    claim = object()
    return _asked.setdefault(url, claim) is claim


def never_ask(url: str) -> None:
    """For a test server, whose journal and faults must not depend on which test puts first."""
    _asked[url] = None


def answered(queue: str, info: Any) -> None:
    """A server without any persistence, such as a test server, is not expected to keep jobs."""
    if info and fields(info).get("crash-loses") in (b"since-snapshot", "since-snapshot"):
        LOG.warning(
            "the jobs of queue %s are not durable: a crash of the server loses those since the last"
            " snapshot. Set 'appendonly yes' there to keep them",
            escape(queue),
        )


def failed(url: str, error: Exception) -> None:
    """Lets the next put ask again, unless the user may not send Q.INFO."""
    if not (isinstance(error, QueueError) and error.code == "NOPERM"):
        _asked.pop(url, None)
