"""One job group's bad day: its limit, its replay and its erasure."""

import asyncio

import pytest

from mini_redis import Producer, QueueFull, Worker


async def test_a_full_group_holds_up_no_other_and_keeps_its_order(server):
    async with server.queue(group_size=1) as queue:
        await queue.put(0, group="down")
        with pytest.raises(QueueFull, match="the group is full"):
            await queue.put_nowait(1, group="down")
        with pytest.raises(QueueFull, match="GROUPSIZE"):
            await queue.put_all([1, 2], group="down")
        waiting = [asyncio.create_task(queue.put(1, group="down"))]
        await server.blocked(1)
        waiting += [asyncio.create_task(queue.put(n, group="down")) for n in (2, 3)]

        await queue.put("other", group="up")

        got = []
        for _ in range(5):
            with await queue.get_job() as job:
                got.append(job.payload)
        await asyncio.gather(*waiting)
        assert got == [0, "other", 1, 2, 3]


async def test_many_full_groups_share_a_few_connections(server):
    groups = [f"tenant-{n}" for n in range(200)]
    async with server.queue(group_size=1) as queue:
        for group in groups:
            await queue.put("first", group=group)
        waiting = {group: asyncio.create_task(queue.put("next", group=group)) for group in groups}
        await server.blocked(8)

        await queue.put("other", group="up")
        assert server.redis.info("clients")["connected_clients"] < 50
        server.send(f"Q.PURGE jobs GROUP {groups[-1]}")
        await waiting[groups[-1]]

        server.send("Q.ALTER jobs GROUPSIZE 0")
        await asyncio.gather(*waiting.values())
        assert await queue.qsize() == 400


async def test_a_put_whose_group_fills_lets_the_others_wait_for_the_queue(server):
    async with server.queue(maxsize=2, group_size=1) as queue:
        await queue.put_all(["a", "b"])
        first = asyncio.create_task(queue.put("first", group="down"))
        await server.blocked(1)
        second = asyncio.create_task(queue.put("second", group="up"))
        server.send('Q.PUT jobs "forced" GROUP down FORCE')

        server.send("Q.CANCEL jobs 1 2")

        await second
        assert not first.done()
        first.cancel()


async def test_a_running_job_never_waits_for_its_own_group(server):
    done = asyncio.Event()

    def put_in_thread():
        with Producer("jobs", url=server.url) as producer:
            producer.put("thread", group="acme")

    async def handle(job):
        if job.payload == "first":
            await queue.put("fills", group="acme")
            await queue.put("awaited", group="acme")
            await queue.put_all(["batch", "batch"], group="acme")
            await queue.put_nowait("soon", group="acme")
            await asyncio.to_thread(put_in_thread)
            await queue.put("fills", group="other")
            with pytest.raises(QueueFull):
                await queue.put_nowait("foreign", group="other")
            done.set()

    async with server.queue(group_size=1) as queue:
        await queue.put("first", group="acme")
        await queue.pause(group="other")
        worker = asyncio.create_task(Worker(queue, handle).run())
        await done.wait()
        worker.cancel()
        await asyncio.wait([worker])
        assert (await queue.info())["total-put"] == 8


async def test_only_the_task_that_holds_a_job_passes_the_limit_of_its_group(server):
    async with server.queue(group_size=1) as queue:
        await queue.put("first", group="acme")
        await queue.get()
        await queue.put("fills", group="acme")

        async def put_from_another_task():
            await queue.put_nowait("foreign", group="acme")

        with pytest.raises(QueueFull):
            await asyncio.create_task(put_from_another_task())
        await queue.put("own", group="acme")
        queue.task_done()


async def test_one_group_is_retried_woken_and_erased(server):
    async with server.queue(dead_letter="failed", backoff=600) as queue, server.queue("failed") as letters:
        for group in ("acme", "other"):
            await queue.put("dies", id=group, group=group)
            server.send("Q.GET jobs")
            server.send(f"Q.FAIL jobs {group} DEAD")

        assert await letters.retry_all(group="acme", origin="mail") == 0
        assert await letters.retry_all(group="acme", origin="jobs") == 1
        server.send("Q.GET jobs")
        server.send("Q.FAIL jobs acme")
        assert await queue.wake_group("acme") == 1
        assert await queue.erase_group("acme") == 1
        assert await queue.job("acme") is None
        assert await letters.qsize() == 1
