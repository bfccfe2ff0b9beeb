"""Runs plain functions off the event loop, which has to renew the leases."""

import asyncio
import concurrent.futures
import contextvars
import inspect
import threading
from collections.abc import Callable
from typing import Any


def is_async(function: Callable[..., Any]) -> bool:
    return any(map(inspect.iscoroutinefunction, (function, type(function).__call__)))


def is_running(loop: asyncio.AbstractEventLoop) -> bool:
    """Whether the caller is on this event loop."""
    try:
        return asyncio.get_running_loop() is loop
    except RuntimeError:
        return False


def in_thread(function: Callable[..., Any], *args: Any) -> asyncio.Future[Any]:
    """Unlike asyncio.to_thread, it never waits for a pool, and does not keep the process alive."""
    outcome: concurrent.futures.Future[Any] = concurrent.futures.Future()
    outcome.set_running_or_notify_cancel()

    def run() -> None:
        try:
            outcome.set_result(function(*args))
        except StopIteration as error:  # which a future of asyncio cannot hold
            failure = RuntimeError("the function has raised StopIteration")
            failure.__cause__ = error
            outcome.set_exception(failure)
        except BaseException as error:
            outcome.set_exception(error)

    future = asyncio.wrap_future(outcome)  # first, so that it overtakes no call of the thread
    threading.Thread(target=contextvars.copy_context().run, args=[run], daemon=True).start()
    return future
