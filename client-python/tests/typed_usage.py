"""Calls whose types mypy checks. They never run."""

from typing import assert_type

from mini_redis import Job, Producer, Queue


async def charge(cents: int) -> str:
    return str(cents)


async def handle(job: Job[int], pages: Queue[int], mails: Queue[str]) -> None:
    assert_type(await job.steps.run("async", charge, 1), str)
    assert_type(await job.steps.run("returns a coroutine", lambda: charge(1)), str)
    assert_type(await job.steps.run("plain", lambda: job.payload), int)
    await job.steps.gather("one", pages, [1], timeout=1, group="a")
    await job.steps.gather("two", {pages: [1], mails: ["a"]})
    await job.steps.gather("three", pages, [1, 2], costs=[10, 20])
    assert_type(await pages.put_all([1], ids=["a"], costs=[2]), list[str])
    await pages.alter_group("a", group_active=5, weight=2)
    await pages.result(await pages.put(1, delay=1))
    assert_type(await pages.put(1, id="a"), str | None)
    assert_type(Producer[int]("pages").put(1, timeout=1), str)
