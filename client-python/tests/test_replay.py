"""Suspending and resuming a handler changes none of its steps' effects."""

import asyncio
import json
import os
import random

import pytest

from mini_redis import Codec, DoNotRetry, QueueError, RetryLater, StepFailed, Worker


def program(rng, depth=2):
    kinds = ["step", "step", "gather", "sleep", "await"] + ["try", "try", "loop"] * bool(depth)
    return [
        (kind, rng.randrange(3), program(rng, depth - 1) if kind in ("try", "loop") else [])
        for kind in rng.choices(kinds, k=rng.randint(2, 4))
    ]


class Straight:
    """The oracle: its waits return at once, and it retries an uncaught failure on the spot."""

    def __init__(self):
        self.effects = []

    def work(self, name, failures):
        self.effects.append(name)
        if self.effects.count(name) <= failures:
            raise OSError(name)
        return len(self.effects)

    async def step(self, name, failures, is_caught):
        while True:
            try:
                return self.work(name, failures)
            except OSError:
                if is_caught:
                    raise

    async def wait(self, kind, name, count):
        if kind == "gather":
            self.effects += [name] * count
        return {"gather": list(range(count)), "await": name, "sleep": None}[kind]

    async def run(self, block, path=""):
        seen = []
        for index, (kind, number, body) in enumerate(block):
            name = f"{path}/{index}"
            if kind == "step":
                seen.append(await self.step(name, number, False))
            elif kind == "try":
                try:
                    seen.append(await self.step(name, number, True))
                except Exception as error:
                    seen += [str(error).endswith(name), await self.run(body, name)]
                    await self.step(name + "!", 0, False)
            elif kind == "loop":
                seen += [await self.run(body, f"{name}.{i}") for i in range(number)]
            else:
                seen.append(await self.wait(kind, name, number))
        return seen


class Resumed(Straight):
    def __init__(self, effects, queue, pages, job):
        self.effects, self.queue, self.pages, self.job = effects, queue, pages, job

    async def step(self, name, failures, is_caught):
        return await self.job.steps.run(name, self.work, name, failures)

    async def wait(self, kind, name, count):
        if kind == "gather":
            return await self.job.steps.gather(name, self.pages, [[name, i] for i in range(count)])
        if kind == "sleep":
            return await self.job.steps.sleep(name, 0)
        await self.queue.send(self.job.id, name, name)
        return await self.job.steps.await_(name)


@pytest.mark.parametrize("case", range(8))
async def test_a_random_handler_does_what_it_would_do_straight_through(server, case):
    block = program(random.Random(f"{os.environ.get('SEED', '1')} {case}"))
    queue, effects, deliveries = server.queue(backoff=0, max_deliveries=3), [], 0
    codec = Codec(lambda value: json.dumps(value, indent=deliveries).encode(), json.loads)
    pages = server.queue("pages", codec=codec)

    async def child(job):
        effects.append(job.payload[0])
        return job.payload[1]

    async def handle(job):
        worker.stop()
        return await Resumed(effects, queue, pages, job).run(block)

    id = await queue.put("job")
    async with Worker(pages, child):
        while server.map(f"Q.JOB jobs {id}")["state"] not in ("done", "dead"):
            deliveries += 1
            worker = Worker(queue, handle, concurrency=1)
            await worker.run()

    oracle = Straight()
    assert await queue.result(id) == await oracle.run(block)
    assert effects == oracle.effects


@pytest.mark.parametrize("task", [lambda step: step, asyncio.create_task])
async def test_a_step_in_finally_makes_a_failure_final(server, task):
    queue, world, seen = server.queue(backoff=0), Straight(), []

    async def handle(job):
        try:
            await task(job.steps.run("card", world.work, "card", 1))
        except StepFailed as error:
            seen.append((error.step, error.error_type, error.error_message, error.__cause__))
            raise
        finally:
            await task(job.steps.run("close", world.work, "close", 0))
            await job.steps.sleep("nap", 0)

    async with Worker(queue, handle):
        await queue.put("job")
        job = await server.job_is("dead")
        assert (job["failed-step"], job["deliveries"]) == ("card", 1)
        with pytest.raises(QueueError, match="FROM card"):
            await queue.retry("1")
        assert await queue.retry_all(from_step="card") == 1
        await server.job_is("done")
    assert seen == [("card", "OSError", "card", None)] * 2
    assert world.effects == ["card", "close"] * 2


@pytest.mark.parametrize("original, state", [(DoNotRetry(), "dead"), (RetryLater(60), "delayed")])
async def test_the_original_decides_about_a_failure_that_leaves_the_handler(server, original, state):
    queue = server.queue(backoff=0)

    async def work():
        raise original

    async def handle(job):
        await job.steps.run("outer", job.steps.run, "inner", work)

    async with Worker(queue, handle):
        await queue.put("job")
        assert (await server.job_is(state))["deliveries"] == (state == "dead")


async def test_steps_beside_a_failure_make_nothing_final(server):
    queue, world, failed = server.queue(backoff=0), Straight(), asyncio.Event()

    async def handle(job):
        async def card():
            try:
                await job.steps.run("card", world.work, "card", 1)
            finally:
                failed.set()

        async def beside():
            await job.steps.run("first", failed.wait)
            await asyncio.create_task(job.steps.run("second", world.work, "second", 0))

        if error := (await asyncio.gather(card(), beside(), return_exceptions=True))[0]:
            raise error
        return "paid"

    async with Worker(queue, handle):
        assert await queue.result(await queue.put("job")) == "paid"
    assert world.effects == ["card", "second", "card"]


async def test_a_failure_that_is_caught_beside_a_wait_does_not_run_again(server):
    queue, world = server.queue(), Straight()

    async def handle(job):
        async def card():
            try:
                return await job.steps.run("card", world.work, "card", 1)
            except StepFailed:
                return "declined"

        return await asyncio.gather(job.steps.sleep("nap", 0), card())

    async with Worker(queue, handle):
        assert await queue.result(await queue.put("job")) == [None, "declined"]


async def test_a_bad_value_is_corrected_without_repeating_a_step_that_was_added(server):
    queue, world, deployed = server.queue(backoff=600), Straight(), False

    async def handle(job):
        if deployed:
            await job.steps.run("added", world.work, "added", 0)
        return await job.steps.await_("approval")

    async with Worker(queue, handle):
        await queue.put("job")
        await server.job_is("suspended")
        deployed = True
        server.send("Q.SEND jobs 1 approval yes")
        assert (await server.job_is("dead"))["failed-step"] == "approval"
        assert not await queue.send("1", "approval", "too early")
        await queue.retry("1", from_step="approval")
        await queue.send("1", "approval", "yes")
        assert await queue.result("1") == "yes"
    assert world.effects == ["added"]


@pytest.mark.parametrize("in_task", [False, True])
@pytest.mark.parametrize("has_fallback", [False, True])
async def test_going_on_after_a_timeout_around_a_step_is_refused(server, in_task, has_fallback):
    queue, world = server.queue(), Straight()

    async def pay(steps):
        try:
            await asyncio.wait_for(steps.run("card", asyncio.Event().wait), 0.01)
        except TimeoutError:
            if has_fallback:
                await steps.run("invoice", world.work, "invoice", 0)
        await steps.sleep("ship", 0)

    async def handle(job):
        await (asyncio.create_task(pay(job.steps)) if in_task else pay(job.steps))

    async with Worker(queue, handle):
        with pytest.raises(QueueError, match="cancelled step card.*timeout inside the work"):
            await queue.result(await queue.put("job"))
    assert world.effects == []


async def test_a_timeout_around_a_step_that_leaves_the_handler_is_retried(server):
    queue = server.queue(backoff=0)

    async def handle(job):
        if job.deliveries == 1:
            await asyncio.wait_for(job.steps.run("card", asyncio.Event().wait), 0.01)
        return await job.steps.run("card", lambda: "paid")

    async with Worker(queue, handle):
        assert await queue.result(await queue.put("job")) == "paid"


async def test_a_timeout_inside_a_step_takes_the_same_branch_in_a_task_group(server):
    queue, world = server.queue(), Straight()

    async def charge():
        world.effects.append("card")
        await asyncio.wait_for(asyncio.Event().wait(), 0.01)

    async def handle(job):
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(job.steps.run("card", charge))
                group.create_task(job.steps.run("cancelled", asyncio.Event().wait))
        except* StepFailed:
            await job.steps.run("invoice", world.work, "invoice", 0)
        await job.steps.sleep("ship", 0)

    async with Worker(queue, handle):
        await queue.result(await queue.put("job"))
    assert world.effects == ["card", "invoice"]
