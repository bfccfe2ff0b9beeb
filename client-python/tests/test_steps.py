import asyncio
import threading

import pytest

from mini_redis import TEXT, ChildFailed, Producer, QueueError, SendResult, StepTimeout, Worker


async def task_group(*coroutines):
    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(each) for each in coroutines]
    return [task.result() for task in tasks]


async def echo(job):
    return job.payload


concurrently = pytest.mark.parametrize("together", [asyncio.gather, task_group])


async def test_steps_run_once_through_a_retry_a_gather_and_a_sleep(server, mini_redis):
    reports, pages, calls = server.queue("reports", backoff=0.001), server.queue("pages"), []

    async def plan(count):
        calls.append("plan")
        return tuple(range(count))

    async def report(job):
        numbers = await job.steps.run("plan", plan, job.payload)
        if "failed" not in calls:
            calls.append("failed")
            raise OSError("once")
        squares = await job.steps.gather("render", pages, numbers)
        await job.steps.sleep("cool-off", 3600)
        return [numbers, squares, await job.steps.gather("none", pages, [])]

    mini_redis.faults.on("Q.GATHER", times=1).cut_after()
    async with Worker(reports, report), Worker(pages, lambda job: job.payload**2):
        await reports.put(3, id="a")
        await server.until(lambda: server.map("Q.JOB reports a").get("last-step") == "cool-off")
        mini_redis.clock.advance(3601)
        assert await reports.result("a") == [[0, 1, 2], [0, 1, 4], []]
    assert calls == ["plan", "failed"]
    assert (await pages.info())["total-done"] == 3


async def test_a_dead_child_fails_a_gather_but_not_a_settled_one(server):
    reports, pages = server.queue("reports"), server.queue("pages", max_deliveries=1)

    async def report(job):
        if job.payload == "strict":
            return await job.steps.gather("all", pages, [1, 0])
        return [
            [c.state, c.result, c.error]
            for c in await job.steps.gather_settled("all", pages, [1, 0])
        ]

    async with Worker(reports, report), Worker(pages, lambda job: 1 / job.payload):
        done, dead = await reports.result(await reports.put("settled"))
        assert (done, dead) == (
            ["done", 1, None],
            ["dead", None, "ZeroDivisionError: division by zero"],
        )
        with pytest.raises(QueueError, match="^JOBDEAD"):
            await reports.result(await reports.put("strict"))


@pytest.mark.parametrize("mistake", ["swallows", "same name", "no name", "too many"])
async def test_a_handler_that_misuses_steps_makes_its_job_dead(server, mistake):
    queue = server.queue()

    async def handle(job):
        await job.steps.run("" if mistake == "no name" else "a", lambda: 1)
        if mistake == "too many":
            await job.steps.gather("b", queue, range(10_001))
        try:
            await job.steps.sleep("a" if mistake == "same name" else "b", 1)
        except BaseException as error:
            if isinstance(error, Exception):
                raise

    async with Worker(queue, handle):
        with pytest.raises(QueueError, match="^JOBDEAD"):
            await queue.result(await queue.put("job"))


async def test_a_plain_handler_cannot_skip_a_step_by_not_awaiting_it(server):
    queue = server.queue()
    async with Worker(queue, lambda job: [job.steps.run("charge", print)] and None):
        with pytest.raises(QueueError, match="^JOBDEAD.*async def"):
            await queue.result(await queue.put("job"))


@concurrently
@pytest.mark.parametrize("order", [1, -1])
async def test_a_step_beside_a_gather_pays_once(server, together, order):
    queue, pages, payments = server.queue(), server.queue("pages"), []

    async def pay():
        payments.append(1)
        return [await pages.qsize() for _ in range(5)]  # time for a suspension to overtake it

    async def handle(job):
        both = [job.steps.run("charge", pay), job.steps.gather("parts", pages, [7])]
        return (await together(*both[::order]))[::order]

    async with Worker(queue, handle), Worker(pages, echo):
        assert await queue.result(await queue.put("job")) == [[0] * 5, [7]]
    assert payments == [1]


@concurrently
async def test_a_step_that_fails_beside_a_gather_is_an_ordinary_failure(server, together):
    queue = server.queue(backoff=600)

    async def handle(job):
        await together(job.steps.gather("b", queue, [7]), job.steps.run("a", lambda: 1 / 0))

    await queue.put("job")
    async with Worker(queue, handle):
        assert (await server.job_is("delayed"))["error"].startswith("ZeroDivisionError")


@pytest.mark.parametrize("during", ["thread", "store"])
async def test_finished_work_is_stored_although_its_task_is_cancelled(server, mini_redis, during):
    queue, began, go = server.queue(backoff=600), threading.Event(), threading.Event()
    fault = mini_redis.faults.on("Q.STEP", times=3).error("OOM full")

    def pay():
        began.set()
        return go.wait(60)

    async def pay_at_once():
        return True

    async def fail():
        await server.until(lambda: began.is_set() or fault.hits)
        raise ValueError

    async def handle(job):
        try:
            await task_group(job.steps.run("a", pay if during == "thread" else pay_at_once), fail())
        finally:
            go.set()

    await queue.put("job")
    async with Worker(queue, handle):
        await server.job_is("delayed")
    assert [step["value"] for step in await queue.steps("1")] == [b"true"]


@concurrently
async def test_two_gathers_at_once_are_refused_before_any_child_is_put(server, together):
    queue, pages = server.queue(), server.queue("pages")

    async def handle(job):
        await together(job.steps.gather("a", pages, [1]), job.steps.gather("b", pages, [2]))

    async with Worker(queue, handle):
        with pytest.raises(QueueError, match="^JOBDEAD.*a and b wait at the same time"):
            await queue.result(await queue.put("job"))
    assert await pages.empty()


async def test_a_gather_that_another_task_has_held_up_is_logged(server, caplog):
    queue, pages = server.queue(), server.queue("pages")

    async def handle(job):
        first = asyncio.create_task(job.steps.gather("a", pages, [1]))

        async def late():
            await asyncio.wait([first])
            await job.steps.gather("b", pages, [2])

        await asyncio.gather(first, late())
        await asyncio.create_task(job.steps.gather("c", pages, [3]))

    async with Worker(queue, handle), Worker(pages, echo):
        await queue.result(await queue.put("job"))
    assert [line[:6] for line in caplog.messages if "another task" in line] == ["step b"]


async def test_one_gather_reaches_several_queues_with_their_codecs_and_options(server):
    queue, pages = server.queue(), server.queue("pages", max_deliveries=3)
    mails = server.queue("mails", codec=TEXT, result_codec=TEXT)

    async def handle(job):
        assert await job.steps.gather("none", {}) == []
        return await job.steps.gather("all", {pages: [1, 2], mails: ["é"]}, headers={"a": "b"})

    await pages.info()
    server.send("DEL pages")
    await queue.put("job")
    async with Worker(queue, handle):
        await server.job_is("suspended")
        assert server.map("Q.INFO pages")["maxdeliveries"] == 3
        assert (await queue.steps("1"))[1]["queues"] == ["pages", "mails"]
        async with Worker(pages, echo), Worker(mails, lambda job: job.payload + job.headers["a"]):
            assert await queue.result("1") == [1, 2, "éb"]
    history = [(step["name"], step["outcome"], step["children"]) for step in await queue.steps("1")]
    assert history == [("none", "done", 0), ("all", "done", 3)]


async def test_the_timeout_of_a_gather(server, mini_redis):
    queue, pages = server.queue(), server.queue("pages")

    async def handle(job):
        if job.payload == "settled":
            children = await job.steps.gather_settled("all", pages, [1], timeout=600)
            return [(child.queue, child.state) for child in children]
        try:
            await job.steps.gather("all", pages, [1], timeout=600)
        except TimeoutError as error:
            return isinstance(error, ChildFailed)

    ids = await queue.put_all(["settled", "strict"])
    async with Worker(queue, handle):
        await server.until(lambda: server.map("Q.INFO jobs")["suspended"] == 2)
        mini_redis.clock.advance(601)
        assert [await queue.result(id) for id in ids] == [[["pages", "timeout"]], True]
    assert await pages.empty()


async def test_a_value_comes_early_in_time_or_too_late(server, mini_redis):
    queue = server.queue()

    async def handle(job):
        return [await job.steps.await_("approval", timeout=600)]

    early, punctual, late = await queue.put_all([1, 2, 3])
    results = [await queue.send(early, "approval", value) for value in (None, None, 1)]
    assert results == [SendResult.ACCEPTED, SendResult.ACCEPTED, SendResult.ALREADY_SENT]
    async with Worker(queue, handle):
        assert await queue.result(early) == [None]
        await server.until(lambda: server.map("Q.INFO jobs")["suspended"] == 2)
        assert (await queue.job(punctual))["waits-for"] == "value"
        with Producer("jobs", url=server.url) as producer:
            assert producer.send(punctual, "approval", {"by": "anna"})
        assert await queue.result(punctual) == [{"by": "anna"}]
        mini_redis.clock.advance(601)
        with pytest.raises(QueueError, match=f"^JOBDEAD.*{StepTimeout.__name__}"):
            await queue.result(late)
        assert await queue.send(late, "approval", 1) is SendResult.TOO_LATE
        assert await queue.retry(late, from_step="approval")
        assert await queue.send(late, "approval", 1)
        assert await queue.result(late) == [1]
    assert await queue.send("unknown", "approval", 1) is SendResult.NO_SUCH_JOB


async def test_a_flow_is_repaired_from_the_gather_that_failed(server):
    queue, pages, calls = server.queue(), server.queue("pages", max_deliveries=1), []

    async def handle(job):
        await job.steps.run("charge", calls.append, "charge")
        try:
            return await job.steps.gather("render", pages, [1, 0])
        except ChildFailed:
            await job.steps.run("alert", calls.append, "alert")
            raise

    await queue.put("job")
    async with Worker(queue, handle):
        async with Worker(pages, lambda job: 2 / job.payload):
            await server.job_is("dead")
        with pytest.raises(QueueError, match="FROM render"):
            await queue.retry("1")
        assert await queue.retry("1", from_step="render")
        async with Worker(pages, echo):
            assert await queue.result("1") == [2, 0]
    assert calls == ["charge", "alert"]


async def test_a_backlog_that_is_larger_than_the_memory_drains(server):
    queue, pages, calls = server.queue(), server.queue("pages"), []

    async def handle(job):
        await job.steps.run("charge", calls.append, job.id)
        return len(await job.steps.gather("render", pages, range(10)))

    async def render(job):
        calls.append("page")
        return "x" * 20_000

    server.send(f"CONFIG SET maxmemory {server.redis.info('memory')['used_memory'] + 3_000_000}")
    ids = await queue.put_all(range(60))
    async with Worker(queue, handle), Worker(pages, render):
        await queue.join()
    assert (await queue.info())["total-done"] == 60
    assert sorted(calls) == sorted(ids + 600 * ["page"])


async def test_a_value_that_cannot_be_decoded_names_its_step_and_the_way_out(server):
    queue = server.queue(max_deliveries=1)

    async def handle(job):
        await job.steps.await_("approval")

    job = await queue.put(1)
    await queue.send(job, "approval", "no JSON", codec=TEXT)
    async with Worker(queue, handle):
        with pytest.raises(QueueError, match="^JOBDEAD.*step approval.*from that step"):
            await queue.result(job)
