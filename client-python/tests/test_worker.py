import asyncio
from pathlib import Path

import pytest

from mini_redis import DoNotRetry, QueueError, RetryLater, Worker


class Endless:
    """A handler that runs until it is cancelled, or allowed to finish."""

    def __init__(self):
        self.started, self.cancelled, self.finish = (
            asyncio.Event(),
            asyncio.Event(),
            asyncio.Event(),
        )

    async def __call__(self, job):
        self.started.set()
        try:
            await self.finish.wait()
        except asyncio.CancelledError:
            self.cancelled.set()
            raise


async def test_it_runs_so_many_jobs_at_once_until_the_queue_is_drained(server):
    queue, together = server.queue(), asyncio.Barrier(3)

    async def double(job):
        await job.progress(50)
        await together.wait()
        assert len(worker._running) <= 3
        return 2 * job.payload

    ids = [await queue.put(number) for number in range(9)]
    queue.shutdown()
    worker = Worker(queue, double, concurrency=3)
    await worker.run()
    assert [await queue.result(id) for id in ids] == list(range(0, 18, 2))


@pytest.mark.parametrize(
    ("error", "state", "deliveries"),
    [
        (ValueError("broken"), "delayed", 1),
        (asyncio.CancelledError(), "delayed", 1),
        (DoNotRetry("hopeless"), "dead", 1),
        (RetryLater(60), "delayed", 0),
        (None, "dead", 1),
    ],
)
async def test_the_outcome_of_a_handler(server, mini_redis, error, state, deliveries):
    mini_redis.clock.freeze()
    queue = server.queue()

    async def handle(job):
        if error is None:
            return object()  # not JSON
        raise error

    async with Worker(queue, handle):
        await queue.put("job", id="a")
        await server.until(lambda: server.map("Q.JOB jobs a")["state"] == state)
    assert server.map("Q.JOB jobs a")["deliveries"] == deliveries


async def test_a_failed_job_is_retried_until_it_is_dead(server):
    queue, attempts = server.queue(max_deliveries=3, backoff=0.001, time_limit=3600), []

    async def handle(job):
        attempts.append(job.deliveries)
        await asyncio.Event().wait()

    async with Worker(queue, handle, time_limit=0.001):
        with pytest.raises(QueueError, match="^JOBDEAD"):
            await queue.result(await queue.put("job"))
    assert attempts == [1, 2, 3]


async def test_a_queue_that_is_shut_down_is_drained_only_after_its_retries(server):
    queue = server.queue(backoff=0.02)
    await queue.put("job", id="a")
    queue.shutdown()
    await Worker(queue, lambda job: 1 / (job.deliveries - 1)).run()
    assert server.map("Q.JOB jobs a")["state"] == "done"


async def test_it_renews_a_lease_and_ends_the_handler_of_a_cancelled_job(server, mini_redis):
    mini_redis.clock.freeze()
    queue, handler = server.queue(lease=0.03), Endless()
    await queue.put("job", id="a")
    async with Worker(queue, handler):
        await server.until(lambda: len(mini_redis.journal.entries("Q.EXTEND jobs a 30")) >= 2)
        assert not handler.cancelled.is_set()
        server.send("Q.CANCEL jobs a")
        await handler.cancelled.wait()


async def test_stop_waits_for_running_jobs_and_takes_no_more(server):
    queue, handler = server.queue(), Endless()
    await queue.put("running")
    worker = Worker(queue, handler)
    running = asyncio.create_task(worker.run())
    await handler.started.wait()
    worker.stop()
    await queue.put("later")
    handler.finish.set()
    await running
    info = await queue.info()
    assert (info["total-done"], info["ready"]) == (1, 1)


@pytest.mark.parametrize("how", ["grace", "cancel"])
async def test_a_job_that_cannot_finish_returns_without_using_an_attempt(server, how):
    queue, handler = server.queue(), Endless()
    await queue.put("job", id="a")
    worker = Worker(queue, handler, grace=0)
    running = asyncio.create_task(worker.run())
    await handler.started.wait()
    worker.stop() if how == "grace" else running.cancel()
    await asyncio.wait([running])
    job = server.map("Q.JOB jobs a")
    assert (job["state"], job["deliveries"], handler.cancelled.is_set()) == ("ready", 0, True)


async def test_an_acknowledgement_outlasts_an_outage(server, mini_redis):
    queue, handler = server.queue(), Endless()
    await queue.put("job")
    async with Worker(queue, handler):
        await handler.started.wait()
        generation = queue._link.generation
        with mini_redis.outage():
            handler.finish.set()
            await server.until(lambda: queue._link.generation > generation + 2)
        await queue.join()
    assert (await queue.info())["total-delivered"] == 1


async def test_a_worker_that_may_not_acknowledge_stops(server):
    server.send("ACL SETUSER app on >secret ~jobs +@queue -q.done")
    queue = server.queue(url=server.url.replace("//", "//app:secret@"))
    await queue.put("job")
    with pytest.raises(QueueError, match="^NOPERM"):
        await Worker(queue, lambda job: None, concurrency=1).run()


async def test_the_users_of_the_security_guide_run_a_flow(server):
    guide = (Path(__file__).parents[2] / "docs/guides/security.md").read_text()
    for line in guide.splitlines():
        if line.startswith("user ") and "default" not in line:
            server.send(f"ACL SETUSER {line.removeprefix('user ')}")

    def queue(user, name, **options):
        url = server.url.replace("//", f"//{user}:{user}-password@")
        return server.queue(f"jobs:{name}", url=url, **options)

    async def report(job):
        await job.steps.run("plan", lambda: 1)
        await job.steps.sleep("pause", 0.001)
        children = await job.steps.gather_settled("render", queue("steps", "pages"), [1, 0])
        return [child.state for child in children]

    async def render(job):
        await job.progress(50)
        return 1 / job.payload

    await queue("owner", "pages", max_deliveries=1, dead_letter="jobs:dead").info()
    reports = queue("app", "reports")
    async with Worker(queue("steps", "reports"), report), Worker(queue("worker", "pages"), render):
        assert await reports.result(await reports.put("job")) == ["done", "dead"]
    assert server.send("Q.LEN jobs:dead") == 1
    assert server.redis.acl_log() == []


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
