"""What is particular to Python. WorkerRulesTest has the rules that all workers share."""

import asyncio
import contextvars
import gc
import signal
import threading
import weakref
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
    queue, together, running, counts = server.queue(), asyncio.Barrier(3), set(), []

    async def double(job):
        running.add(job)
        counts.append(len(running))
        await job.progress(50)
        await together.wait()
        running.remove(job)
        return 2 * job.payload

    ids = [await queue.put(number) for number in range(9)]
    queue.shutdown()
    await Worker(queue, double, concurrency=3).run()
    assert max(counts) == 3
    assert [await queue.result(id) for id in ids] == list(range(0, 18, 2))


@pytest.mark.parametrize(
    ("error", "state", "deliveries"),
    [
        (ValueError("broken"), "delayed", 1),
        (asyncio.CancelledError(), "delayed", 1),
        (DoNotRetry("hopeless"), "dead", 1),
        (RetryLater(60), "delayed", 0),
        (ExceptionGroup("", [RetryLater(60), ValueError()]), "delayed", 1),
        (ExceptionGroup("", [RetryLater(60), DoNotRetry()]), "dead", 1),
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


async def test_a_delay_that_has_passed_means_now(server):
    queue, postponed = server.queue(), set()

    async def handle(job):
        await job.steps.sleep("nap", -0.002)
        if job.id not in postponed:
            postponed.add(job.id)
            raise RetryLater(-0.002)

    await queue.put("job", delay=-0.002)
    await queue.put_all(["job"], delay=-0.002)
    async with Worker(queue, handle):
        await queue.join()
    assert (await queue.info())["total-done"] == 2


async def cancels_itself(job):
    asyncio.get_running_loop().call_soon(asyncio.current_task().cancel)
    await asyncio.Event().wait()


async def cancels_itself_in_a_step(job):
    handler = asyncio.current_task()

    async def work():
        handler.cancel()
        await asyncio.Event().wait()

    await job.steps.run("step", work)


async def awaits_a_child_that_its_group_has_cancelled(job):
    async def fail():
        raise ValueError

    try:
        async with asyncio.TaskGroup() as group:
            child = group.create_task(asyncio.Event().wait())
            group.create_task(fail())
    except ExceptionGroup:
        await child


@pytest.mark.parametrize(
    "handler",
    [cancels_itself, cancels_itself_in_a_step, awaits_a_child_that_its_group_has_cancelled],
)
async def test_a_cancellation_that_is_not_the_workers_uses_an_attempt(server, handler, caplog):
    queue = server.queue(max_deliveries=3, backoff=0)
    await queue.put("job")
    async with Worker(queue, handler):
        assert "CancelledError" in (await server.job_is("dead"))["error"]
    assert caplog.text.count("was cancelled, but not by its worker") == 3


def test_the_end_of_the_event_loop_uses_no_attempt(server):
    async def main():
        queue, started = server.queue(), asyncio.Barrier(21)

        async def handle(job):
            await started.wait()
            await asyncio.Event().wait()

        await queue.put_all(range(20))
        running = asyncio.create_task(Worker(queue, handle, concurrency=20).run())
        await started.wait()
        assert not running.done()

    asyncio.run(main())
    info = server.map("Q.INFO jobs")
    assert (info["ready"], info["total-delivered"]) == (20, 0)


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
        await handler.started.wait()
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


async def test_an_acknowledgement_outlasts_an_outage(server, mini_redis, caplog):
    queue, handler = server.queue(), Endless()
    await queue.put("job")
    async with Worker(queue, handler):
        await handler.started.wait()
        with mini_redis.outage():
            handler.finish.set()
            await server.until(lambda: "repeats the acknowledgement" in caplog.text)
        await queue.join()
    assert (await queue.info())["total-delivered"] == 1


async def test_each_plain_handler_has_a_thread_in_which_it_can_end_its_job(server):
    queue, together = server.queue(), threading.Barrier(40)  # more than asyncio's pool has

    def handle(job):
        together.wait(60)
        job.done(job.payload)

    ids = await queue.put_all(range(40))
    async with Worker(queue, handle, concurrency=40):
        assert [await queue.result(id) for id in ids] == list(range(40))


@pytest.mark.parametrize("in_step", [False, True])
async def test_plain_handlers_and_steps_reuse_their_threads(server, in_step):
    queue, threads, variable = server.queue(), set(), contextvars.ContextVar("tenant")

    def work(job):
        threads.add(threading.current_thread())
        assert variable.get(None) is None
        variable.set(job.id)

    async def handle(job):
        await job.steps.run("work", work, job)

    await queue.put_all(range(100))
    async with Worker(queue, handle if in_step else work, concurrency=3):
        await queue.join()
    assert len(threads) <= 3
    assert (await queue.info())["total-delivered"] == 100


async def test_a_thread_that_hangs_gets_no_later_job(server):
    queue, go = server.queue(max_deliveries=1), threading.Event()
    await queue.put("hangs", time_limit=0.01)
    async with Worker(queue, lambda job: job.payload == "hangs" and go.wait(60), concurrency=2):
        await server.job_is("dead")
        for number in range(5):
            assert await queue.result(await queue.put(number)) is False
        go.set()


async def test_a_thread_that_ignores_its_time_limit_keeps_its_slot(server):
    queue, go = server.queue(max_deliveries=1), threading.Event()
    await queue.put_all([1, 2])
    async with Worker(queue, lambda job: go.wait(60), concurrency=1, time_limit=0.01):
        await server.job_is("dead")
        assert [await queue.qsize() for _ in range(5)] == [1] * 5
        go.set()
        await queue.join()


async def test_a_busy_worker_is_healthy_but_one_whose_fetch_hangs_is_not(server, monkeypatch):
    monkeypatch.setattr("mini_redis._health._CHECK_INTERVAL", 0.001)
    queue, broken, handler = server.queue(), server.queue("broken"), Endless()
    monkeypatch.setattr(broken, "_fetch", lambda *_: asyncio.Future())
    await queue.put("job")
    async with Worker(queue, handler, concurrency=1, grace=0) as busy:
        await handler.started.wait()
        async with Worker(broken, handler) as stuck:
            await server.until(lambda: "fetching has stopped" in str(stuck.fetch_failure))
        assert busy.fetch_failure is None


async def test_the_worker_of_a_paused_queue_is_healthy(server, monkeypatch, caplog):
    monkeypatch.setattr("mini_redis._health._CHECKS_UNTIL_REPORT", 2)
    queue = server.queue()
    await queue.put("job")
    await queue.pause()
    async with Worker(queue, print) as worker:
        await server.until(lambda: worker._fetches > 4)
        assert (worker.fetch_failure, caplog.messages) == (None, [])


async def test_a_dead_fetcher_is_reported_while_its_jobs_finish(server, monkeypatch):
    queue, handler = server.queue(), Endless()
    await queue.put("job")
    worker = Worker(queue, handler)
    running = asyncio.create_task(worker.run())
    await handler.started.wait()
    monkeypatch.setattr(queue, "_fetch", lambda *_: 1 / 0)
    await server.until(lambda: "ZeroDivisionError" in str(worker.fetch_failure))
    handler.finish.set()
    with pytest.raises(ZeroDivisionError):
        await running


async def test_a_job_whose_lease_has_passed_in_a_blocked_loop_is_not_started(server, monkeypatch):
    queue, loop, calls = server.queue(lease=5), asyncio.get_running_loop(), []
    time = loop.time
    monkeypatch.setattr(loop, "time", lambda: time() + (5 if calls else 0))

    async def handle(job):
        calls.append(job.payload)
        server.send("Q.CANCEL jobs 2")  # as if another worker had done it by now

    await queue.put_all([1, 2])
    queue.shutdown()
    await Worker(queue, handle).run()
    assert calls == [1]


async def test_jobs_that_repeat_a_store_are_bounded_and_go_on_within_the_concurrency(
    server, mini_redis, monkeypatch
):
    monkeypatch.setattr("mini_redis._worker._MAX_STALLED", 2)
    queue, charged, resumed, go = server.queue(), [], [], asyncio.Event()

    async def handle(job):
        await job.steps.run("charge", charged.append, job.id)
        resumed.append(job.id)
        await go.wait()

    ids = await queue.put_all(range(5))
    async with Worker(queue, handle, concurrency=1):
        with mini_redis.faults.on("Q.STEP").error("OOM full") as fault:
            await server.until(lambda: len(charged) >= 3 and fault.hits > 9)
        await server.until(lambda: all(server.send(f"Q.STEPS jobs {id}") for id in ids[:3]))
        await server.until(lambda: resumed)
        assert (await queue.qsize(), len(resumed)) == (2, 1)
        go.set()
        await queue.join()
    assert charged == ids


async def test_a_stopping_worker_returns_a_job_whose_wait_is_refused(server, mini_redis):
    queue, fault = server.queue(), mini_redis.faults.on("Q.SLEEP").error("OOM full")

    async def handle(job):
        await job.steps.sleep("pause", 1)

    await queue.put(1)
    async with Worker(queue, handle, grace=0):
        await server.until(lambda: fault.hits)
    assert (await server.job_is("ready"))["deliveries"] == 0


async def test_signals_have_their_earlier_effect_after_the_last_worker(server):
    before = signal.getsignal(signal.SIGTERM)
    async with Worker(server.queue(), print).stop_on_signals():
        async with Worker(server.queue(), print).stop_on_signals():
            pass
        assert signal.getsignal(signal.SIGTERM) != before
    assert signal.getsignal(signal.SIGTERM) == before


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


async def test_jobs_that_end_together_share_one_acknowledgement(server):
    queue = server.queue()
    await queue.put_all(range(100))
    queue.shutdown()

    async def handle(job):
        return "a result" if job.payload == 7 else None

    server.send("CONFIG RESETSTAT")
    await Worker(queue, handle, concurrency=100).run()

    stats = server.redis.info("commandstats")
    assert stats["cmdstat_q.done"]["calls"] == 2
    assert [await queue.result(id) for id in "789"] == [None, "a result", None]


async def test_a_lost_job_does_not_fail_the_acknowledgement_of_the_others(server, caplog):
    queue = server.queue()
    await queue.put_all(range(3))
    for job in [await queue.get_job() for _ in range(3)]:
        job.done()
    server.send("Q.CANCEL jobs 2")

    await queue.join()

    assert [await queue.result(id) for id in "13"] == [None, None]
    assert all("job 2 " in message for message in caplog.messages)
    assert "may run again" in caplog.text


@pytest.mark.parametrize("error", ["OOM full", "READONLY replica"])
async def test_a_shared_acknowledgement_outlasts_refusals(server, mini_redis, caplog, error):
    queue = server.queue()
    await queue.put_all(range(3))
    jobs = [await queue.get_job() for _ in range(3)]
    with mini_redis.faults.on("Q.DONE").error(error):
        for job in jobs:
            job.done()
        await server.until(lambda: caplog.text.count("until the server takes it") == 3)

    await queue.join()

    assert [(await queue.job(id))["deliveries"] for id in "123"] == [1, 1, 1]


async def test_a_finished_job_is_freed_without_the_collector(server):
    queue, leases = server.queue(), weakref.WeakSet()
    await queue.put_all(range(100))

    async def handle(job):
        leases.add(job._lease)

    gc.disable()
    try:
        async with Worker(queue, handle):
            await queue.join()
        assert len(leases) < 50  # a sleeping check may still have the first ones
    finally:
        gc.enable()
