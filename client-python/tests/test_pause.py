"""A worker starts no job of a queue or job group that its handler has paused, until that ends."""

import asyncio
import time

import pytest

from mini_redis import QueueError, Worker


@pytest.mark.parametrize(
    ("group", "seconds", "starts"),
    [(None, None, False), (None, 3600, False), ("a", None, False), ("b", None, True)],
)
async def test_a_job_that_is_on_its_way_goes_back_without_using_an_attempt(
    server, network, group, seconds, starts
):
    paused, started = asyncio.Event(), []

    async def handle(job):
        started.append((job.payload, job.deliveries))
        if job.payload == "pausing":
            await producer.put("latecomer", group="a")
            await server.until(lambda: network.is_holding)
            await queue.pause(seconds, group=group)
            await queue.pause(0.001, group=group)  # which does not shorten it
            paused.set()

    network.hold(b"latecomer")
    async with (
        server.queue() as producer,
        server.queue(url=network.url) as queue,
        Worker(queue, handle),
    ):
        await producer.put("pausing")
        await paused.wait()
        network.latency = 0.002
        network.let_through()
        await server.until(lambda: server.map("Q.INFO jobs")["leased"] == 0)
        assert (("latecomer", 1) in started) == starts

        await queue.resume(group=group)
        await queue.join()
    assert started == [("pausing", 1), ("latecomer", 1)]


async def test_a_resume_that_is_refused_leaves_the_pause_in_force(server, mini_redis, network):
    async with server.queue(url=network.url) as queue:
        network.hold(b"latecomer")
        await queue.put("latecomer")
        getter = asyncio.create_task(queue.get())
        await server.until(lambda: network.is_holding)
        await queue.pause()
        with mini_redis.faults.on("Q.RESUME").error("NOPERM no"), pytest.raises(QueueError):
            await queue.resume()
        network.let_through()
        await server.job_is("ready")
        assert not getter.done()
        getter.cancel()


@pytest.mark.parametrize("group", [None, "a"])
@pytest.mark.parametrize("ended_by", ["resume", "its time", "another program"])
async def test_after_a_pause_the_next_job_starts_and_uses_the_rate_once(
    server, mini_redis, network, monkeypatch, ended_by, group
):
    monkeypatch.setattr("mini_redis._link.POLL", 3600)  # no fetch ends by itself
    mini_redis.clock.freeze()
    network.passes_half_close = ended_by == "another program"
    started = []
    async with (
        server.queue(url=network.url, rate=1, rate_window=3600) as queue,
        Worker(queue, started.append),
    ):
        await server.blocked(1)
        fetches = len(mini_redis.journal.entries("Q.GET"))
        await queue.pause(0.001 if ended_by == "its time" else None, group=group)
        if ended_by == "resume":
            await queue.resume(group=group)
        elif ended_by == "its time":
            end = time.monotonic() + 0.001
            await server.until(lambda: time.monotonic() > end)
            mini_redis.clock.advance(0.002)
        else:
            await server.until(lambda: len(mini_redis.journal.entries("Q.GET")) > fetches)
            server.send(f"Q.RESUME jobs GROUP {group}" if group else "Q.RESUME jobs")
        await queue.put("next", group="a")
        await server.until(lambda: started or mini_redis.journal.entries("Q.FAIL"))
        network.passes_half_close = True
        assert started
