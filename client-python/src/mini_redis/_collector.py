"""Frees what the threads of failed handlers have left in their thread-local state."""

import contextlib
import gc
import queue
import threading
import time

#: The wait before a collection, in which a thread exits and further requests join this one.
_DELAY = 0.01
#: The pause after a collection as a multiple of its duration, which limits their share of the time.
_PAUSE = 9
#: The number of retired threads, and so of their connections, that may wait for a collection.
_MAX_RETIRED = 16
_EXIT_TIMEOUT = 0.5


class Collector:
    """Runs a garbage collection after threads have been retired.

    A connection is usually part of a cycle, so it outlives its thread with its transaction and its
    locks, and an idle process never collects by itself. The collections have a thread of their
    own, since a finalizer that rolls back would block the event loop.
    """

    def __init__(self) -> None:
        self._retired: set[threading.Thread] = set()
        self._requests = queue.SimpleQueue[None]()
        self._closed = threading.Event()
        self._thread: threading.Thread | None = None

    @property
    def is_behind(self) -> bool:
        """Whether a new thread must call `collect` before it opens one more connection."""
        return len(self._retired) >= _MAX_RETIRED

    def add(self, retired: threading.Thread) -> None:
        """Requests a collection for the time when this thread has exited."""
        self._retired.add(retired)
        self.request()

    def request(self) -> None:
        self._requests.put(None)

    def start(self) -> None:
        """Precedes each new thread, since after a failure there may be no memory for this one."""
        if not self._closed.is_set() and not (self._thread and self._thread.is_alive()):
            thread = threading.Thread(target=self._run, name="mini-redis-collector", daemon=True)
            with contextlib.suppress(RuntimeError):  # the next new thread tries again
                thread.start()
                self._thread = thread

    def join_retired(self) -> None:
        """Blocks until the retired threads have returned their stacks, or for a short time."""
        deadline = time.monotonic() + _EXIT_TIMEOUT
        for thread in self._retired.copy():
            thread.join(max(0, deadline - time.monotonic()))
        time.sleep(_DELAY)  # a join returns a little before that

    def collect(self) -> None:
        self._retired -= {thread for thread in self._retired.copy() if not thread.is_alive()}
        gc.collect()

    def close(self) -> list[threading.Thread]:
        """Returns the threads that are about to exit."""
        self._closed.set()
        self._requests.put(None)
        return [*self._retired.copy(), *filter(None, [self._thread])]

    def _run(self) -> None:
        while not self._closed.is_set():
            self._requests.get()
            with contextlib.suppress(MemoryError):  # the next handler may be filling the heap
                self._serve()

    def _serve(self) -> None:
        if self._closed.wait(_DELAY):
            return
        while not self._requests.empty():
            self._requests.get()
        start = time.thread_time()
        self.collect()
        if self._retired:  # they are still exiting
            self._requests.put(None)
        self._closed.wait(_PAUSE * (time.thread_time() - start))
