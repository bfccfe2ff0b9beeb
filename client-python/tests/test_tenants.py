"""The options of single job groups, costs, and batches with an ID for each job."""

import pytest

from mini_redis import IdTaken, Producer, QueueError, Worker


async def costs_in(queue, *ids):
    return [(await queue.job(id)).get("cost", 1) for id in ids]


async def test_the_options_of_a_group_are_changed_listed_and_reset(server):
    async with server.queue(group_leased=0, group_active=1) as queue:
        await queue.alter_group("acme", group_leased=0, group_active=5, group_size=6, group_rate=7)
        await queue.put("job", group="plain")
        with pytest.raises(QueueError, match="WEIGHT"):
            await queue.alter_group("acme", group_size=1, weight=0)
        with pytest.raises(TypeError, match="reset_group"):
            await queue.alter_group("acme")
        with Producer("jobs", url=server.url) as producer:
            producer.alter_group("acme", weight=4)
            producer.alter_group("gone", weight=2)
            producer.reset_group("gone")

        [acme] = [group async for group in queue.groups(altered=True)]
        own = {"groupleased": 0, "groupactive": 5, "groupsize": 6, "grouprate": 7, "weight": 4}
        assert acme == await queue.group("acme")
        assert acme.items() >= {"name": "acme", **own}.items()
        assert (await queue.info())["groupactive"] == 1
        await queue.reset_group("acme")
        assert [group["name"] async for group in queue.groups()] == ["plain"]


async def test_groups_are_listed_in_pages_and_a_missing_queue_has_none(server):
    async with server.queue() as queue:
        assert [group async for group in queue.groups()] == []
        assert await queue.group("acme") == {}
        script = "for i = 1, 2500 do redis.call('Q.PUT', KEYS[1], '1', 'GROUP', i) end"
        server.redis.eval(script, 1, "jobs")

        assert len({group["name"] async for group in queue.groups()}) == 2500


async def test_a_wake_ends_all_backoff_and_spares_delayed_puts(server):
    async with server.queue(backoff=600, group_size=1) as queue:
        await queue.put("later", delay=600)
        for group in "acme", None:
            await queue.put("fails", group=group)
            (await queue.get_job()).fail("down")

        assert (await queue.group("acme")).items() >= {"retrying": 1, "full": 1}.items()
        assert await queue.wake_all() == 2
        assert (await queue.info())["delayed"] == 1


async def test_a_batch_has_an_id_and_a_cost_for_each_job(server):
    async with server.queue(cost_rate=100, rate_window=3600) as queue:
        assert await queue.put_all([1, 2], ids=["a", "b"], costs=[60, 60]) == ["a", "b"]
        await queue.put(3, id="c", cost=5)
        with Producer("jobs", url=server.url) as producer:
            assert producer.put_all([4], ids=("d",), cost=7) == ["d"]
            with pytest.raises(IdTaken):
                producer.put_all([5, 6], ids=["e", "d"])
        with pytest.raises(IdTaken):
            await queue.put_all([5, 6], ids=["e", "a"])
        with pytest.raises(ValueError, match="2 jobs need as many costs, had 1"):
            await queue.put_all([5, 6], costs=[1])
        with pytest.raises(TypeError, match="ids must be a list"):
            await queue.put_all([5, 6], ids="ef")

        assert await queue.qsize() == 4
        assert await costs_in(queue, *"abcd") == [60, 60, 5, 7]
        server.send("Q.GET jobs")
        assert (await queue.job("b"))["waits-for"] == "cost"


async def test_the_costs_of_a_gather_are_divided_among_its_queues(server):
    async def handle(job):
        children = {pages: iter([1, 2]), unused: [], charts: [3]}
        return await job.steps.gather("all", children, costs=[10, 1, 30])

    async def echo(job):
        return job.payload

    async with (
        server.queue() as queue,
        server.queue("pages") as pages,
        server.queue("unused") as unused,
        server.queue("charts") as charts,
        Worker(queue, handle),
    ):
        id = await queue.put("report", cost=99)
        await server.job_is("suspended")
        assert await costs_in(pages, "1", "2") + await costs_in(charts, "1") == [10, 1, 30]
        async with Worker(pages, echo), Worker(charts, echo):
            assert await queue.result(id) == [1, 2, 3]
