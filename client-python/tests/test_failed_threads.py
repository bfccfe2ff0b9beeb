"""No job inherits the thread of one that has failed, or waits for what that has left open."""

import gc
import logging
import threading
import time
import weakref
from collections.abc import Iterator
from typing import Any

import pytest

from mini_redis import DoNotRetry, Job, RetryLater, StepFailed, Worker


class Transaction:
    """Like the session of an ORM, it is part of a cycle, so only a garbage collection ends it."""

    def __init__(self) -> None:
        self.itself = self


class Database:
    def __init__(self) -> None:
        self.open = weakref.WeakSet[Transaction]()
        self._local = threading.local()

    def begin(self) -> Transaction:
        self._local.transaction = transaction = Transaction()
        self.open.add(transaction)
        return transaction

    def is_in_transaction(self) -> bool:
        return hasattr(self._local, "transaction")


@pytest.fixture
def database(caplog: pytest.LogCaptureFixture) -> Iterator[Database]:
    caplog.set_level(logging.ERROR, "mini_redis")  # pytest would keep the logged exceptions
    gc.disable()
    yield Database()
    gc.enable()


@pytest.mark.parametrize("in_step", [False, True])
@pytest.mark.parametrize(
    "failure", [OSError, DoNotRetry, SystemExit, "postpone", "fail", "release", "time limit"]
)
async def test_what_a_failed_job_leaves_in_its_thread_is_discarded(
    server: Any, database: Database, in_step: bool, failure: Any
) -> None:
    queue, has_begun = server.queue(max_deliveries=1), threading.Event()

    def work(job: Job[str]) -> bool:
        if job.payload == "next":
            return database.is_in_transaction()
        transaction = database.begin()  # which the traceback refers to as well
        has_begun.set()
        if failure == "fail":
            job.fail("the bank is down")
        elif failure == "release":
            job.release(600)
        elif failure == "time limit":
            while not job.interrupted:
                time.sleep(0.001)
        else:
            raise RetryLater(600) if failure == "postpone" else failure("the bank is down")
        return bool(transaction)

    async def handle(job: Job[str]) -> bool:
        return await job.steps.run("work", work, job)

    await queue.put("fails", time_limit=1 if failure == "time limit" else None)
    async with Worker(queue, handle if in_step else work, concurrency=1):
        await server.until(lambda: has_begun.is_set() and not database.open)
        assert await queue.result(await queue.put("next")) is False


async def test_a_fallback_neither_inherits_nor_waits_for_a_failed_step(
    server: Any, database: Database
) -> None:
    def charge() -> None:
        database.begin()
        raise DoNotRetry("declined")

    async def handle(job: Job[str]) -> bool:
        try:
            await job.steps.run("charge", charge)
        except StepFailed:
            await server.until(lambda: not database.open)
        return await job.steps.run("invoice", database.is_in_transaction)

    queue = server.queue()
    async with Worker(queue, handle):
        assert await queue.result(await queue.put("job")) is False


async def test_many_failures_leave_few_connections_and_need_few_collections(
    server: Any, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("mini_redis._collector._PAUSE", 1e6)  # as with a huge heap
    queue, counts = server.queue(max_deliveries=1), []

    def work(job: Job[int]) -> None:
        counts.append(len(database.open))
        database.begin()
        raise OSError("the bank is down")

    await queue.put_all(range(200))
    collections = gc.get_stats()[2]["collections"]
    async with Worker(queue, work, concurrency=1):
        await queue.join()
    assert len(counts) == 200
    assert max(counts) < 40
    assert gc.get_stats()[2]["collections"] - collections < 40


async def test_the_thread_after_a_failure_is_reused_again(server: Any) -> None:
    queue, threads = server.queue(max_deliveries=1), []

    def work(job: Job[int]) -> float:
        threads.append(threading.current_thread())
        return 1 / job.payload

    await queue.put_all(range(50))
    async with Worker(queue, work, concurrency=1):
        await queue.join()
    assert threads[0] not in threads[1:]
    assert len(set(threads[1:])) == 1
    await queue.aclose()
    assert not any(thread.is_alive() for thread in threads)
