"""Runs a program's functions, plain ones off the event loop, which has to renew the leases."""

import asyncio
import concurrent.futures
import contextlib
import contextvars
import functools
import gc
import inspect
import os
import queue
import sys
import threading
import time
import traceback
import weakref
from collections.abc import Callable
from typing import Any, NoReturn

from ._collector import Collector
from ._tracebacks import reachable

_MAX_FRAMES = 40

_Call = tuple[Callable[[], Any], Callable[[], bool], concurrent.futures.Future[Any]]

_threads = weakref.WeakKeyDictionary[asyncio.Future[Any], threading.Thread]()


def is_async(function: Callable[..., Any]) -> bool:
    return any(map(inspect.iscoroutinefunction, (function, type(function).__call__)))


def is_running(loop: asyncio.AbstractEventLoop) -> bool:
    """Whether the caller is on this event loop."""
    try:
        return asyncio.get_running_loop() is loop
    except RuntimeError:
        return False


class Threads:
    """Unlike asyncio's pool, it never makes a call wait, and does not keep the process alive.

    An idle thread stays until `close`, since a thread-local connection, such as Django's, would
    outlive it until a garbage collection. So there are as many as calls have ever run at once.

    A thread whose call has failed is retired, since its thread-local state may hold a half-finished
    transaction that the next call would commit. The Collector then frees that state.
    """

    def __init__(self) -> None:
        self._all: set[_Thread] = set()
        #: The threads that wait for a call, the most recently used one last.
        self._idle: list[_Thread] = []
        self._collector = Collector()
        self._has_retired = False  # since the last wait for retired threads
        self._closed = False

    def run(
        self,
        function: Callable[..., Any],
        *args: Any,
        has_failed: Callable[[], bool] = lambda: False,
        owner: asyncio.Future[Any] | None = None,
    ) -> asyncio.Future[Any]:
        """Calls the function in a thread, which is retired if it raises.

        `has_failed` says in that thread whether a call that has returned counts as failed too.
        Once `owner` is done, the exception loses its traceback, which holds the call's variables.
        """
        outcome: concurrent.futures.Future[Any] = concurrent.futures.Future()
        outcome.set_running_or_notify_cancel()
        future = asyncio.wrap_future(outcome)  # first, so that it overtakes no call of the thread
        thread = _threads[future] = self._take()
        future.add_done_callback(functools.partial(self._note_end, thread, owner))
        context = contextvars.copy_context()
        call = functools.partial(context.run, _call, function, args)
        thread.calls.put((call, has_failed, outcome))
        if self._closed:
            thread.calls.put(None)
        return future

    def _take(self) -> "_Thread":
        with contextlib.suppress(IndexError):
            while not self._closed:
                if (thread := self._idle.pop()).is_alive():  # it may have died without memory
                    return thread
        self._collector.start()
        try:
            return self._start()
        except RuntimeError:  # at a limit of memory or threads, it can only replace a retired one
            if not self._has_retired:
                raise
        self._has_retired = False
        self._collector.join_retired()
        return self._start()

    def _start(self) -> "_Thread":
        thread = _Thread(self._idle, self._collector)
        thread.start()
        self._all.add(thread)
        return thread

    def _note_end(
        self, thread: "_Thread", owner: asyncio.Future[Any] | None, call: asyncio.Future[Any]
    ) -> None:
        if not thread.is_retired:
            return
        self._all.discard(thread)
        self._has_retired = True
        self._collector.add(thread)

        def forget_variables(_: object) -> None:
            if not call.cancelled() and (error := call.exception()):
                for each in reachable(error):
                    each.__traceback__ = None
                self._collector.request()

        if owner:
            owner.add_done_callback(forget_variables)

    async def close(self, timeout: float) -> None:
        """Waits until the idle threads have exited. A busy one exits after its call."""
        self._closed = True
        idle, deadline = self._idle + self._collector.close(), time.monotonic() + timeout
        while self._all:
            self._all.pop().calls.put(None)
        # Thread.join would block the event loop while a thread closes its connections.
        while any(thread.is_alive() for thread in idle) and time.monotonic() < deadline:
            await asyncio.sleep(0.001)


class _Thread(threading.Thread):
    """Runs one call after the other, until it gets None or a call fails."""

    def __init__(self, idle: list["_Thread"], collector: Collector) -> None:
        super().__init__(name="mini-redis-handler", daemon=True)
        self._idle = idle
        self._collector = collector
        self.is_retired = False
        self.calls = queue.SimpleQueue[_Call | None]()

    def run(self) -> None:
        try:
            if self._collector.is_behind:
                self._collector.collect()
            while not self.is_retired and (call := self.calls.get()):
                self._serve(*call)
                del call  # an idle thread keeps no job alive
        finally:  # also without memory
            with contextlib.suppress(ValueError):
                self._idle.remove(self)

    def _serve(
        self,
        call: Callable[[], Any],
        has_failed: Callable[[], bool],
        outcome: concurrent.futures.Future[Any],
    ) -> None:
        report: Callable[[Any], None] = outcome.set_result
        try:
            value = call()
            self.is_retired = has_failed()
        except BaseException as error:
            self.is_retired = True
            value, report = error, outcome.set_exception
            if isinstance(error, MemoryError):  # the next thread needs memory to start
                gc.collect()
        if not self.is_retired:
            self._idle.append(self)  # first, so that the next job of this slot finds it
        report(value)


def _call(function: Callable[..., Any], args: tuple[Any, ...]) -> Any:
    try:
        with user_code():
            return function(*args)
    except StopIteration as error:  # which a future of asyncio cannot hold
        raise RuntimeError("the function has raised StopIteration") from error


class user_code:
    """Surrounds a handler or the work of a step. A child that it has forked exits at the end.

    Otherwise that child would go on as a second worker, on the connections of its parent.
    """

    def __enter__(self) -> None:
        self._pid = os.getpid()

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if isinstance(error, MemoryError):  # first, since anything else needs memory
            _clear_frames(error)
        if os.getpid() != self._pid:
            _exit_child(error)


def _clear_frames(error: BaseException | None) -> None:
    """Frees the local variables that a MemoryError keeps alive, and needs no memory for that.

    Without memory for a traceback, Python raises a new MemoryError in each frame, so the one that
    has filled the memory may be in the traceback of an earlier error.
    """
    while isinstance(error, MemoryError):
        entry = error.__traceback__
        while entry is not None:
            try:
                entry.tb_frame.clear()
            except Exception:  # the frame is still running
                pass
            entry = entry.tb_next
        error = error.__context__


def _exit_child(error: BaseException | None) -> NoReturn:
    status = int(error is not None)
    try:
        if isinstance(error, SystemExit):
            status = error.code if isinstance(error.code, int) else int(error.code is not None)
        elif error is not None:
            traceback.print_exception(error)
        sys.stdout.flush()
    finally:
        os._exit(status)


def fail_if_dead(work: asyncio.Future[Any]) -> None:
    """Fails a future of Threads.run whose thread has died without an outcome, as without memory."""

    def fail() -> None:
        if not work.done():
            # What has filled the memory may be in a cycle with the thread's exception. Without
            # memory, the next thread dies as it starts, and Thread.start then never returns.
            gc.collect()
            work.set_exception(RuntimeError("the thread has died without an outcome"))

    if (thread := _threads.get(work)) and not thread.is_alive():
        work.get_loop().call_soon(fail)  # after an outcome that is on its way


def stack_of(work: asyncio.Future[Any]) -> str:
    """Where a task, or a future of Threads.run, is now, without the frames of this package."""
    frames = []
    if (thread := _threads.get(work)) and (top := sys._current_frames().get(thread.ident or 0)):
        frames = list(traceback.walk_stack(top))[::-1]
    awaited: Any = work.get_coro() if isinstance(work, asyncio.Task) else None
    while frame := getattr(awaited, "cr_frame", None):
        frames.append((frame, frame.f_lineno))
        awaited = awaited.cr_await
    foreign = (each for each in frames if each[0].f_globals.get("__package__") != __package__)
    return "".join(traceback.StackSummary.extract(foreign, limit=_MAX_FRAMES).format())
