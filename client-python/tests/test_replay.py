"""Suspending and resuming a handler changes none of its steps' effects."""

import asyncio
import functools
import json
import os
import random
from pathlib import Path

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

    def work(self, name, failures, is_final=False):
        self.effects.append(name)
        if self.effects.count(name) <= failures:
            raise DoNotRetry(name) if is_final else OSError(name)
        return len(self.effects)

    async def step(self, name, failures, is_caught):
        while True:
            try:
                return self.work(name, failures, is_caught)
            except OSError:
                pass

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
        return await self.job.steps.run(name, self.work, name, failures, is_caught)

    async def wait(self, kind, name, count):
        if kind == "gather":
            return await self.job.steps.gather(name, self.pages, [[name, i] for i in range(count)])
        if kind == "sleep":
            return await self.job.steps.sleep(name, 0)
        await self.queue.send(self.job.id, name, name)
        return await self.job.steps.await_(name)


@pytest.mark.sampled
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


async def in_turn(parts):
    for part in parts:
        await part()


async def in_gather(parts):
    await asyncio.gather(*(part() for part in parts))


async def in_gather_that_swallows(parts):
    await asyncio.gather(*(part() for part in parts), return_exceptions=True)


async def in_task_group(parts):
    async with asyncio.TaskGroup() as group:
        for part in parts:
            group.create_task(part())


async def behind_semaphore(parts):
    semaphore = asyncio.Semaphore(2)

    async def limited(part):
        async with semaphore:
            await asyncio.wait_for(part(), 60)

    await asyncio.gather(*map(limited, parts))


class Concurrent:
    """A random handler of payments, with the effects that it must have."""

    WAYS = [in_turn, in_gather, in_gather_that_swallows, in_task_group, behind_semaphore]

    def __init__(self, rng):
        self.rng, self.expected, self.effects = rng, [], []
        self.root = self.part("root", 3)

    async def __call__(self, job):
        await self.root(job.steps)
        await job.steps.sleep("replay", 0)

    def part(self, name, depth):
        if depth == 0 or self.rng.random() < 0.25:
            return self.payment(name)
        parts = [self.part(f"{name}/{i}", depth - 1) for i in range(self.rng.randint(1, 3))]
        way = self.rng.choice(self.WAYS)

        async def run(steps):
            await way([functools.partial(part, steps) for part in parts])

        return run if self.rng.random() < 0.8 else lambda steps: steps.run(name, run, steps)

    def payment(self, name):
        """A step that may fail once, and then for good. Any exception leads to its fallback."""
        is_down_once, is_declined, in_thread = (self.rng.random() < 0.3 for _ in range(3))
        effects = ["down"] * is_down_once + (["declined", "invoiced"] if is_declined else ["paid"])
        self.expected += [(name, effect) for effect in effects]

        def charge():
            if is_down_once and (name, "down") not in self.effects:
                self.effects.append((name, "down"))
                raise OSError(name)
            self.effects.append((name, "declined" if is_declined else "paid"))
            if is_declined:
                raise DoNotRetry(name)

        async def charge_on_loop():
            await asyncio.sleep(0)
            charge()

        async def pay(steps):
            card = steps.run(name, charge if in_thread else charge_on_loop)
            if any(await asyncio.gather(card, return_exceptions=True)):
                await steps.run(f"{name} invoice", self.effects.append, (name, "invoiced"))

        return pay


async def test_concurrent_steps_take_effect_once_and_never_beside_their_fallbacks(server):
    queue, rng = server.queue(backoff=0), random.Random(os.environ.get("SEED", "1"))
    for _ in range(100):
        handler = Concurrent(rng)
        failures = sum(effect == "down" for _, effect in handler.expected)
        async with Worker(queue, handler):
            await queue.result(await queue.put("job", max_deliveries=1 + failures))
        assert sorted(handler.effects) == sorted(handler.expected)


async def test_the_guides_recipe_counts_only_the_attempts_at_its_own_step(server):
    guide = (Path(__file__).parents[2] / "docs/guides/queue-python.md").read_text()
    queue, world = server.queue(backoff=0), Straight()

    def ship():
        world.effects.append("ship")
        return asyncio.Future()

    names = globals() | {"ship": ship, "SHIP_TIMEOUT": 0.001}
    names["reserve"] = lambda: world.work("reserve", 2)
    names["release"] = lambda: world.work("release", 1)
    exec(guide.split("### When a step fails")[1].split("```")[1].removeprefix("python"), names)
    async with Worker(queue, names["order"]):
        await queue.put("job")
        assert (await server.job_is("dead"))["failed-step"] == "ship"
    assert world.effects == ["reserve"] * 3 + ["ship"] * 5 + ["release"] * 2


async def test_each_fallback_has_its_own_attempts_and_the_flow_still_ends(server):
    queue, calls = server.queue(backoff=0, max_deliveries=3), []

    async def handle(job):
        async def send(channel):
            calls.append(f"{channel}{job.steps.attempt}")
            raise ConnectionError if job.steps.attempt < 3 else DoNotRetry("down")

        for channel in "sms", "mail":
            try:
                return await job.steps.run(channel, send, channel)
            except StepFailed:
                continue
        calls.append(f"none{job.steps.attempt}")
        raise ConnectionError

    async with Worker(queue, handle):
        await queue.put("job")
        await server.job_is("dead")
    assert " ".join(calls) == "sms1 sms2 sms3 mail1 mail2 mail3 none1 none2 none3"


@pytest.mark.parametrize("task", [lambda step: step, asyncio.create_task])
async def test_a_final_failure_is_replayed_until_the_job_is_retried_from_it(server, task):
    queue, world, seen = server.queue(backoff=0), Straight(), []

    async def handle(job):
        try:
            await task(job.steps.run("card", world.work, "card", 1, True))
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
    assert seen == [("card", "DoNotRetry", "card", None)] * 2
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


async def test_steps_beside_a_transient_failure_do_not_cost_its_retry(server):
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
    assert sorted(world.effects) == ["card", "card", "second"]


async def test_a_failure_that_is_caught_beside_a_wait_does_not_run_again(server):
    queue, world = server.queue(), Straight()

    async def handle(job):
        async def card():
            try:
                return await job.steps.run("card", world.work, "card", 1, True)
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
async def test_a_timeout_around_a_step_fails_the_delivery(server, in_task, has_fallback):
    queue, world = server.queue(backoff=600), Straight()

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
        await queue.put("job")
        assert "step card was cancelled" in (await server.job_is("delayed"))["error"]
    assert world.effects == []


async def test_a_timeout_around_a_step_that_leaves_the_handler_is_retried(server):
    queue = server.queue(backoff=0)

    async def handle(job):
        if job.deliveries == 1:
            await asyncio.wait_for(job.steps.run("card", asyncio.Event().wait), 0.01)
        return await job.steps.run("card", lambda: "paid")

    async with Worker(queue, handle):
        assert await queue.result(await queue.put("job")) == "paid"


async def test_no_fallback_begins_while_a_cancelled_step_cleans_up(server):
    queue, effects, began = server.queue(backoff=600), [], asyncio.Event()

    async def charge():
        try:
            began.set()
            await asyncio.Future()
        finally:
            await queue.qsize()

    async def handle(job):
        card = asyncio.create_task(job.steps.run("card", charge))
        await began.wait()
        card.cancel()
        await job.steps.run("invoice", effects.append, "invoice")

    async with Worker(queue, handle):
        await queue.put("job")
        assert (await server.job_is("delayed"))["failed-step"] == "card"
    assert effects == []


@pytest.mark.parametrize(
    ("error", "caught", "outcome"),
    [
        (DoNotRetry(), StepFailed, ("delayed", 1, "sibling")),
        (DoNotRetry(), (), ("dead", 1, "card")),
        (OSError(), BaseException, ("delayed", 1, "card")),
        (RetryLater(600), (), ("delayed", 0, None)),
    ],
)
async def test_a_task_group_that_cancels_a_step_ends_the_delivery(server, error, caught, outcome):
    queue, effects = server.queue(backoff=600), []

    async def charge():
        raise error

    async def handle(job):
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(job.steps.run("sibling", asyncio.Event().wait))
                group.create_task(job.steps.run("card", charge))
        except* caught:
            await job.steps.run("invoice", effects.append, "invoice")

    async with Worker(queue, handle):
        await queue.put("job")
        job = await server.job_is(outcome[0])
    assert (job["state"], job["deliveries"], job.get("failed-step"), effects) == (*outcome, [])


async def test_work_in_a_thread_can_read_its_attempt(server):
    queue, attempts = server.queue(backoff=0), []

    def fail_once(job):
        attempts.append(job.steps.attempt)
        if job.steps.attempt == 1:
            raise OSError

    async def handle(job):
        await job.steps.run("reserve", fail_once, job)
        await job.steps.run("ship", fail_once, job)

    async with Worker(queue, handle):
        await queue.result(await queue.put("job"))
    assert attempts == [1, 2, 1, 2]


async def test_a_step_that_is_begun_in_a_thread_leads_to_no_fallback(server):
    queue, effects = server.queue(), []

    async def handle(job):
        try:
            await job.steps.run("pay", lambda: job.steps.run("card", effects.append, "card"))
        except StepFailed:
            await job.steps.run("invoice", effects.append, "invoice")
            raise

    async with Worker(queue, handle):
        await queue.put("job")
        assert "async def" in (await server.job_is("dead"))["error"]
    assert effects == []


@pytest.mark.parametrize("end", ["Q.CANCEL jobs 1", "TEST.CLOCK ADVANCE 20000"])
async def test_a_step_that_outlives_its_handler_is_cancelled_with_its_job(server, end):
    server.send("Q.CREATE jobs TIMELIMIT 10000 MAXDELIVERIES 1")
    queue, hangs, handler_ended = server.queue(), asyncio.Event(), asyncio.Event()

    async def hang():
        hangs.set()
        await asyncio.Event().wait()

    async def fail():
        await hangs.wait()
        raise OSError

    async def handle(job):
        if job.payload == "bad":
            try:
                await asyncio.gather(job.steps.run("stock", hang), job.steps.run("card", fail))
            finally:
                handler_ended.set()

    async with Worker(queue, handle, concurrency=1, grace=0):
        await queue.put("bad")
        await handler_ended.wait()
        server.send(end)
        await asyncio.wait_for(queue.result(await queue.put("good")), 10)
