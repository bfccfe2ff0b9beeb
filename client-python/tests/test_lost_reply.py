"""With its connection cut at any command, an operation is right, or says that it cannot know."""

import inspect
import itertools

import pytest

from mini_redis import Producer, Queue, QueueConnectionError, Worker


async def finishing(queue, finish):
    await queue.get()
    finish()


async def holding(queue, use):
    with await queue.get_job() as job:
        return await resolved(use(job))


async def joining(queue):
    await queue.delete()
    await queue.join()


async def group_names(queue):
    return sorted([group["name"] async for group in queue.groups()])


async def flow(queue):
    flows, effects = Queue("flows", url=queue._url), []

    async def handle(job):
        if job.payload == "child":
            return effects.append("child")
        await job.steps.run("run", effects.append, "run")
        await job.steps.sleep("sleep", 0)
        return await job.steps.await_("value"), await job.steps.gather("all", flows, ["child"])

    await flows.send(await flows.put("parent"), "value", "sent")
    async with flows, Worker(flows, handle):
        return await flows.result("1"), effects


OPERATIONS = {
    "put": lambda q: q.put(1, id="free"),
    "put_nowait": lambda q: q.put_nowait(1),
    "put_all": lambda q: q.put_all([1, 2], ids=["a", "b"], costs=[3, 4]),
    "send": lambda q: q.send("first", "value", 1),
    "cancel": lambda q: q.cancel("first"),
    "qsize": Queue.qsize,
    "empty": Queue.empty,
    "full": Queue.full,
    "info": Queue.info,
    "get": Queue.get,
    "get_nowait": Queue.get_nowait,
    "get_job": lambda q: holding(q, lambda job: job.progress(1)),
    "task_done": lambda q: finishing(q, q.task_done),
    "task_failed": lambda q: finishing(q, lambda: q.task_failed("why")),
    "join": joining,
    "shutdown": lambda q: q.shutdown(True),
    "result": lambda q: q.result("done"),
    "job": lambda q: q.job("first"),
    "steps": lambda q: q.steps("first"),
    "retry": lambda q: q.retry("dead"),
    "retry_all": Queue.retry_all,
    "wake_all": Queue.wake_all,
    "wake_group": lambda q: q.wake_group("acme"),
    "erase_group": lambda q: q.erase_group("acme"),
    "group": lambda q: q.group("weighted"),
    "groups": group_names,
    "alter_group": lambda q: q.alter_group("new", weight=3),
    "reset_group": lambda q: q.reset_group("weighted"),
    "pause": Queue.pause,
    "resume": Queue.resume,
    "repeat": lambda q: q.repeat("new", 1, every=60),
    "repeats": Queue.repeats,
    "unrepeat": lambda q: q.unrepeat("hourly"),
    "delete": Queue.delete,
    "flow": flow,
}
SETUP = """FLUSHALL; Q.PUT jobs 1 ID done; Q.PUT jobs 1 ID dead;
    Q.PUT jobs 1 ID failed GROUP acme; Q.GET jobs COUNT 3; Q.FAIL jobs failed DELAY 3600000;
    Q.DONE jobs done RESULT 7; Q.FAIL jobs dead DEAD; Q.PUT jobs 1 ID first; Q.PUT jobs 1;
    Q.REPEAT jobs hourly EVERY 3600000 1; Q.ALTERGROUP jobs weighted WEIGHT 2"""
PUBLIC = [
    (kind, name)
    for kind in (Queue, Producer)
    for name, _ in inspect.getmembers(kind, inspect.isfunction)
    if not name.startswith("_") and not name.endswith("close")  # each case closes
]


async def resolved(value):
    return await value if inspect.isawaitable(value) else value


@pytest.mark.sampled
@pytest.mark.parametrize("kind, name", [*PUBLIC, (Queue, "flow")])
async def test_the_result_is_true_or_unknown(server, mini_redis, kind, name):
    def prepare():
        for line in SETUP.split(";"):
            server.send(line)
        mini_redis.journal.clear()

    def state():
        info = server.map("Q.INFO jobs") if server.send("EXISTS jobs") else {}
        names = "unfinished delayed dead groups total-put total-done total-failed paused shutdown"
        return [info.get(each) for each in names.split()], len(server.send("Q.REPEATS jobs"))

    async def run():
        client = kind("jobs", url=server.url)
        try:
            result = await resolved(OPERATIONS[name](client))
            return result["ready"] if name == "info" else result
        finally:
            await resolved(client.close() if kind is Producer else client.aclose())

    if name in ("job", "repeats"):  # their replies have times
        mini_redis.clock.freeze()
    prepare()
    expected = await run()
    commands = {entry.command for entry in mini_redis.journal.entries()}
    commands = sorted(each for each in commands if each.startswith(("Q.", "DEL")))
    final, cuts = state(), 0
    for command, after in itertools.product(commands, (False, True)):
        if (name, command, after) == ("flow", "Q.GET", True):
            continue  # it waits for its lease, as in the next test
        prepare()
        wanted, scope = state(), mini_redis.faults.on(command, times=1, optional=True)
        with scope.cut_after() if after else scope.cut_before() as cut:
            try:
                assert await run() == expected, (command, after)
                wanted = final
            except QueueConnectionError as unknown:
                assert "may have run" in str(unknown)
                assert command in ("Q.CANCEL", "Q.PURGE", "Q.RETRY", "Q.UNREPEAT", "DEL")
            cuts += cut.hits
        assert state() == (final if after else wanted), (command, after)
    assert cuts >= 2


async def test_a_lost_fetch_uses_an_attempt(server, mini_redis):
    queue = server.queue()
    await queue.put(1)
    mini_redis.faults.on("Q.GET", times=1).cut_after()
    with pytest.raises(QueueConnectionError, match="may have run"):
        await queue.get_nowait()
    mini_redis.clock.advance(60)
    assert (await queue.get_job()).deliveries == 2


async def test_a_stale_connection_is_no_lost_reply(server, mini_redis):
    queue = server.queue()
    with Producer("jobs", url=server.url) as producer:
        assert not producer.cancel("1") and not await queue.cancel("1")
        server.send("CLIENT KILL TYPE normal")
        await server.until(queue._link._idle[0]._reader.at_eof)
        assert not producer.cancel("1") and not await queue.cancel("1")
