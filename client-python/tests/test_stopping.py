"""The contract of docs/reference/worker-rules.md: a worker can be stopped at any moment."""

import asyncio
import contextlib
import os
import random
import signal
import socket
import threading
import time

import pytest

from mini_redis import QueueConnectionError, Worker
from mini_redis._threads import _Thread as Thread

WAYS = ["stop", "SIGTERM", "cancel", "aclose", "end of asyncio.run"]
MOMENTS = ["connecting", "idle", "fetch on its way", "busy", "refused", "failover"]
JOBS = 30


@pytest.fixture
def harmless_sigterm():
    """The signal may come when no worker listens any more."""
    earlier = signal.signal(signal.SIGTERM, lambda *_: None)
    yield
    signal.signal(signal.SIGTERM, earlier)


@pytest.fixture
def short_timeouts(monkeypatch):
    monkeypatch.setattr("mini_redis._worker._CLEANUP_TIMEOUT", 0.05)
    monkeypatch.setattr("mini_redis._queue._CLOSE_TIMEOUT", 0.05)
    monkeypatch.setattr("mini_redis._queue._EXIT_TIMEOUT", 0.05)


def own_threads():
    return {thread for thread in threading.enumerate() if thread.name.startswith("mini-redis")}


def eventually(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.002)


class Scenario:
    """A program that consumes jobs, reaches a moment, and then ends in one or several ways."""

    def __init__(self, server, mini_redis, network, rng, consumer):
        self.server, self.faults, self.network = server, mini_redis.faults, network
        self.rng, self.consumer = rng, consumer
        self.started, self.late, self.finished = [], [], []
        self.has_begun, self.fault, self.recovery, self.closing = False, None, None, []
        self.queue = server.queue(url=network.url, max_deliveries=1)
        handler = self.handle_in_thread if consumer == "threads" else self.handle
        self.worker = Worker(self.queue, handler, concurrency=rng.choice([1, 4, 10]))

    async def handle(self, job):
        # asyncio.run begins its end by cancelling all tasks at once.
        is_late = self.has_begun or self.bystander.cancelling()
        (self.late if is_late and self.consumer == "worker" else self.started).append(job)
        await asyncio.sleep(self.rng.choice([0, 0.001, 0.005]))
        self.finished.append(job)

    def handle_in_thread(self, job):
        self.started.append(job)
        time.sleep(0.001)

    async def get_in_a_loop(self):
        while True:
            await self.handle(await self.queue.get())
            self.queue.task_done()

    def put_jobs(self):
        self.server.send(f"Q.MPUT jobs VALUES {JOBS}" + ' "payload"' * JOBS)

    async def reach(self, moment):
        if moment != "idle":
            self.put_jobs()
        if moment in ("connecting", "fetch on its way"):
            self.network.hold(b"" if moment == "connecting" else b"payload")
        elif moment == "refused":
            self.fault = self.faults.on("Q.GET").error("WRONGTYPE not a queue")
        self.bystander = asyncio.create_task(asyncio.Event().wait())
        is_get = self.consumer == "get"
        run = self.get_in_a_loop() if is_get else self.worker.stop_on_signals().run()
        self.running = asyncio.create_task(run)
        self.running.add_done_callback(lambda task: task.cancelled() or task.exception())
        if moment == "connecting":
            await self.turns(12)
        elif moment == "idle":
            await self.server.blocked(1)
            self.put_jobs()  # they race with the stop
        elif moment == "fetch on its way":
            await self.server.until(lambda: self.network.is_holding)
        elif moment == "refused":
            await self.server.until(lambda: self.fault.hits)
        else:
            count = self.rng.randint(1, 8)
            while len(self.started) < count:
                await asyncio.sleep(0)
            if moment == "failover":
                self.fault = self.faults.on("Q.GET", "Q.DONE", "Q.FAIL").inject("READONLY")
                await self.server.until(lambda: self.fault.hits or len(self.started) == JOBS)
        await self.turns(4)

    async def turns(self, most):
        for _ in range(self.rng.randint(1, most)):
            await asyncio.sleep(0)

    def recover(self):
        self.network.let_through()
        if self.fault:
            self.fault.close()

    async def main(self, moment, ways):
        await self.reach(moment)
        self.recovery = threading.Timer(self.rng.uniform(0.002, 0.02), self.recover)
        self.recovery.start()
        for way in ways:
            if way == "end of asyncio.run":
                return
            if way == "aclose":
                self.closing.append(asyncio.create_task(self.close()))
            else:
                self.has_begun = True
                if way == "SIGTERM":
                    signal.raise_signal(signal.SIGTERM)
                else:
                    self.worker.stop() if way == "stop" else self.running.cancel()
            await self.turns(6)
        async with asyncio.timeout(60):
            await asyncio.wait([self.running, *self.closing])
            if "aclose" not in ways and self.consumer != "get":
                assert self.server.map("Q.INFO jobs")["leased"] == 0
            await self.queue.aclose()
        assert asyncio.all_tasks() == {asyncio.current_task(), self.bystander}

    async def close(self):
        self.has_begun = True
        await self.queue.aclose()


@pytest.mark.parametrize("moment", MOMENTS)
@pytest.mark.parametrize(
    ("consumer", "way"),
    [(consumer, way) for consumer in ("worker", "threads") for way in [*WAYS, "several"]]
    + [("get", way) for way in [*WAYS[2:], "several"]],
)
def test_it_keeps_the_contract_at_any_moment(
    server, mini_redis, network, harmless_sigterm, caplog, consumer, way, moment
):
    rng = random.Random(f"{os.environ.get('SEED', 1)} {consumer} {way} {moment}")
    ways = rng.sample(WAYS[2:] if consumer == "get" else WAYS, 3) if way == "several" else [way]
    mini_redis.clock.freeze()  # no lease expires
    network.latency = rng.choice([0, 0.001, 0.005])
    threads = own_threads()
    scenario = Scenario(server, mini_redis, network, rng, consumer)

    asyncio.run(scenario.main(moment, ways))
    scenario.recovery.join()

    eventually(lambda: not network.connections and own_threads() <= threads)
    info = server.map("Q.INFO jobs")
    assert not scenario.late
    # Finished work that is still refused at the end makes its job dead: see "Refusals".
    is_graceful = set(ways) <= {"stop", "SIGTERM"}
    ended = info["total-done"] + (info["dead"] if moment == "failover" and not is_graceful else 0)
    assert (info["leased"], info["ready"]) == (0, JOBS - ended)
    assert info["total-delivered"] == ended  # the others have used no attempt
    if is_graceful:
        assert ended == len(scenario.started)
    elif consumer != "threads":  # a close does not interrupt the caller of get
        assert len(scenario.finished) - (consumer == "get") <= ended <= len(scenario.finished)
    assert [record for record in caplog.records if record.name == "asyncio"] == []


@pytest.mark.parametrize("consumer", ["worker", "get"])
@pytest.mark.parametrize("ways", [[], ["aclose"]])
def test_the_end_of_asyncio_run_waits_for_a_fetch_also_during_a_close(
    server, mini_redis, network, harmless_sigterm, consumer, ways
):
    scenario = Scenario(server, mini_redis, network, random.Random(1), consumer)
    asyncio.run(scenario.main("fetch on its way", [*ways, "end of asyncio.run"]))
    scenario.recovery.join()
    info = server.map("Q.INFO jobs")
    assert (info["ready"], info["total-delivered"]) == (JOBS, 0)


@pytest.mark.parametrize("way", ["stop", "cancel", "aclose", "end of asyncio.run"])
def test_a_fetched_job_without_a_lease_still_runs(server, mini_redis, network, way):
    server.send("Q.CREATE jobs LEASE 0")
    scenario = Scenario(server, mini_redis, network, random.Random(1), "worker")
    asyncio.run(scenario.main("fetch on its way", [way]))
    scenario.recovery.join()
    assert len(scenario.finished) == JOBS - server.map("Q.INFO jobs")["ready"] > 0


@pytest.mark.parametrize("server_is", ["down", "silent"])
@pytest.mark.parametrize("way", ["stop", "cancel", "aclose", "end of asyncio.run"])
def test_it_ends_without_a_server(server, mini_redis, network, short_timeouts, way, server_is):
    async def handle(job):
        await asyncio.Event().wait()

    async def main():
        url = (server if server_is == "down" else network).url + "?socket_timeout=3600"
        queue = server.queue(url=url)
        worker = Worker(queue, handle, grace=0.01)
        await queue.put("job")
        running = asyncio.create_task(worker.run())
        await server.blocked(1)
        if server_is == "down":
            mini_redis.outage()
            await server.until(lambda: worker.fetch_failure)
        else:
            network.hold()
            network.passes_half_close = False
        if way == "end of asyncio.run":
            return
        async with asyncio.timeout(60):
            if way != "aclose":
                worker.stop() if way == "stop" else running.cancel()
                await asyncio.wait([running])
            with pytest.raises(QueueConnectionError, match="before the server confirmed"):
                await queue.aclose()
            await asyncio.gather(running, return_exceptions=True)
            await server.until(lambda: len(asyncio.all_tasks()) == 1)

    asyncio.run(main())


async def test_a_fetch_that_is_still_connecting_holds_up_nothing(server):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.setblocking(False)
        url = f"redis://:password@127.0.0.1:{silent.getsockname()[1]}?socket_timeout=3600"
        async with server.queue(url=url) as queue, Worker(queue, print):
            connection, _ = await asyncio.get_running_loop().sock_accept(silent)
        connection.close()
    assert len(asyncio.all_tasks()) == 1


@pytest.mark.parametrize("wait", ["get", "put", "join", "result"])
@pytest.mark.parametrize("is_refused", [False, True])
async def test_closing_ends_every_wait(server, mini_redis, wait, is_refused):
    queue = server.queue(maxsize=1)
    await queue.put("job")
    await queue.pause()
    fault = is_refused and mini_redis.faults.on(f"Q.{wait}".upper()).inject("LOADING")
    arguments = ["1"] if wait in ("put", "result") else []
    waiter = asyncio.create_task(getattr(queue, wait)(*arguments))
    await (server.until(lambda: fault.hits) if fault else server.blocked(1))
    await queue.aclose()
    with pytest.raises(QueueConnectionError, match="closed"):
        await waiter


async def test_closing_ends_a_worker_whose_slots_are_held_by_a_thread(server, short_timeouts):
    queue, started, go = server.queue(), threading.Event(), threading.Event()
    await queue.put("job")
    worker = Worker(queue, lambda job: started.set() or go.wait(), concurrency=1, grace=0)
    running, threads = asyncio.create_task(worker.run()), own_threads()
    await server.until(started.is_set)
    with contextlib.suppress(QueueConnectionError):  # on a slow machine, its timeout is too short
        await queue.aclose()
    with pytest.raises(QueueConnectionError, match="closed"):
        await running
    go.set()
    await server.until(lambda: own_threads() <= threads)


async def test_a_close_that_is_cancelled_goes_on(server, network):
    queue = server.queue(url=network.url)
    await queue.put("payload")
    network.hold(b"payload")
    getter = asyncio.create_task(queue.get())
    await server.until(lambda: network.is_holding)
    with pytest.raises(TimeoutError):
        async with asyncio.timeout(0):
            await queue.aclose()
    network.let_through()
    await asyncio.gather(getter, return_exceptions=True)
    await server.until(lambda: not network.connections)
    assert (await server.job_is("ready"))["deliveries"] == 0


async def test_the_jobs_that_came_with_a_handler_that_stops_its_worker_go_back(server):
    async def handle(job):
        worker.stop()

    async with server.queue(max_deliveries=1) as queue:
        await queue.put_all(range(10))
        await (worker := Worker(queue, handle)).run()
    info = server.map("Q.INFO jobs")
    assert (info["total-done"], info["total-delivered"], info["ready"]) == (1, 1, 9)


async def test_a_job_whose_thread_wakes_up_after_the_stop_goes_back(server, monkeypatch):
    def run(thread, run=Thread.run):
        worker.stop()
        run(thread)

    monkeypatch.setattr(Thread, "run", run)
    async with server.queue(max_deliveries=1) as queue:
        await queue.put("job")
        await (worker := Worker(queue, print)).run()
    assert server.map("Q.JOB jobs 1")["state"] == "ready"


async def test_a_handler_stops_its_worker_from_its_thread(server):
    asyncio.get_running_loop().set_debug(True)  # rejects calls that are not thread-safe

    def handle(job):
        worker.stop()
        eventually(lambda: server.redis.info("clients")["blocked_clients"] == 0)

    async with server.queue(max_deliveries=1) as queue:
        running = asyncio.create_task((worker := Worker(queue, handle)).run())
        await server.blocked(1)
        await queue.put("job")
        await running
    assert server.map("Q.JOB jobs 1")["state"] == "done"


@pytest.mark.parametrize("ends", ["the worker", "the queue", "both"])
async def test_handlers_that_end_their_worker_at_once_wait_for_nobody_and_finish(server, ends):
    together, returned = asyncio.Barrier(3), asyncio.Barrier(4)

    async def handle(job):
        await together.wait()
        if ends != "the queue":
            await worker.__aexit__(None, None, None)  # as an AsyncExitStack does
        if ends != "the worker":
            await queue.aclose()
        await returned.wait()
        return await job.steps.run("last", lambda: 1)

    queue = server.queue()
    await queue.put_all(range(5))
    worker = await Worker(queue, handle, concurrency=3, grace=3600).__aenter__()
    await returned.wait()
    if ends == "the worker":
        await worker.__aexit__(None, None, None)
    await queue.aclose()
    assert len(asyncio.all_tasks()) == 1
    info = server.map("Q.INFO jobs")
    assert (info["total-done"], info["total-delivered"], info["ready"]) == (3, 3, 2)


@pytest.mark.parametrize("ends", ["the worker", "the queue"])
async def test_a_handler_that_ends_a_worker_without_grace_finishes_alone(server, monkeypatch, ends):
    monkeypatch.setattr("mini_redis._worker._MIN_CALLER_GRACE", 3600)
    together = asyncio.Barrier(2)

    async def handle(job):
        await together.wait()
        if job.payload == "bystander":
            await asyncio.Event().wait()
        worker.stop() if ends == "the worker" else await queue.aclose()
        await server.job_is("ready", "jobs 2")
        return await job.steps.run("last", lambda: 1)

    async with server.queue(max_deliveries=1) as queue:
        await queue.put_all(["caller", "bystander"])
        with contextlib.suppress(QueueConnectionError):
            await (worker := Worker(queue, handle, grace=0)).run()
    assert [server.map(f"Q.JOB jobs {id}")["state"] for id in (1, 2)] == ["done", "ready"]


@pytest.mark.parametrize("in_step", [False, True])
@pytest.mark.parametrize("cleanup", ["passes", "raises", "returns"])
@pytest.mark.parametrize("way", ["stop", "cancel", "aclose", "end of asyncio.run"])
def test_the_job_of_a_cancelled_handler_goes_back_however_that_ends(
    server, caplog, way, cleanup, in_step
):
    started = []

    async def work():
        started.append(True)
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            if cleanup == "raises":
                raise ConnectionError("the rollback has failed") from None
            if cleanup == "passes":
                raise

    async def handle(job):
        await (job.steps.run("a", work) if in_step else work())

    async def main():
        queue = server.queue(max_deliveries=1)
        await queue.put_all(range(10))  # asyncio.run cancels their tasks in any order
        worker = Worker(queue, handle, grace=0 if way == "stop" else 3600)
        running = asyncio.create_task(worker.run())
        await server.until(lambda: len(started) == 10)
        if way == "aclose":
            await queue.aclose()
        elif way == "end of asyncio.run":
            return
        else:
            worker.stop() if way == "stop" else running.cancel()
        await asyncio.gather(running, return_exceptions=True)

    asyncio.run(main())
    info = server.map("Q.INFO jobs")
    assert (info["ready"], info["total-delivered"]) == (10, 0)
    assert "has failed in step" not in caplog.text
    assert "has failed in delivery" not in caplog.text


async def test_a_handler_that_closes_its_queue_has_only_a_limited_time(server, monkeypatch):
    monkeypatch.setattr("mini_redis._worker._MIN_CALLER_GRACE", 0.02)

    async def handle(job):
        await queue.aclose()
        await asyncio.Event().wait()

    queue = server.queue()
    await queue.put("job")
    with pytest.raises(QueueConnectionError, match="closed"):
        await Worker(queue, handle, grace=0.01).run()
    await queue.aclose()
    assert server.map("Q.JOB jobs 1")["deliveries"] == 0


async def test_a_handler_waits_for_a_worker_of_its_own(server):
    parts, started = server.queue("parts"), asyncio.Event()

    async def handle_part(job):
        started.set()
        await job.progress(50)

    async def handle(job):
        async with parts, Worker(parts, handle_part):
            await parts.put("part")
            await started.wait()
        return server.map("Q.JOB parts 1")["state"]

    async with server.queue() as queue, Worker(queue, handle):
        assert await queue.result(await queue.put("job")) == "done"


async def test_a_worker_runs_only_once(server):
    async def assert_refused():
        for start in (worker.run, worker.__aenter__):
            with pytest.raises(RuntimeError, match="already been started"):
                await start()

    async with server.queue() as queue:
        async with Worker(queue, lambda job: "done") as worker:
            await assert_refused()
            assert await queue.result(await queue.put("job")) == "done"
        await assert_refused()


async def test_a_thread_that_closes_its_queue_finishes_its_job(server):
    queue, loop = server.queue(), asyncio.get_running_loop()

    def handle(job):
        asyncio.run_coroutine_threadsafe(queue.aclose(), loop).result()

    await queue.put("job")
    with pytest.raises(QueueConnectionError, match="closed"):
        await Worker(queue, handle).run()
    assert server.map("Q.JOB jobs 1")["state"] == "done"


async def test_a_stop_outlasts_an_outage_that_begins_after_it(server, mini_redis, caplog):
    async def handle(job):
        worker.stop()
        await job.progress(50)
        outages.append(mini_redis.outage())

    async with server.queue() as queue:
        await queue.put("job")
        worker, outages = Worker(queue, handle), []
        running = asyncio.create_task(worker.run())
        await server.until(lambda: "repeats the acknowledgement" in caplog.text)
        outages[0].close()
        await running
    assert server.map("Q.JOB jobs 1")["state"] == "done"
