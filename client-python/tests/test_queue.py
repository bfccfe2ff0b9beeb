import asyncio
import runpy
import socket
import sys
import threading
from pathlib import Path
from typing import Any

import pytest

import mini_redis as package
from mini_redis import TEXT, Producer, QueueConnectionError, QueueError, QueueShutDown


async def cancel(task):
    task.cancel()
    await asyncio.wait([task])


def test_the_example_differs_from_asyncio_only_in_its_imports_and_the_queue(
    server, capsys, monkeypatch
):
    example = Path(__file__).parents[1] / "examples" / "queue_example.py"
    monkeypatch.setattr(sys, "argv", ["queue_example.py", server.url])
    runpy.run_path(str(example))
    assert "did 10 jobs" in capsys.readouterr().out
    assert server.map("Q.INFO example")["total-done"] == 10

    if sys.version_info >= (3, 13):  # the first asyncio with shutdown
        original = example.read_text().replace("from mini_redis import", "from asyncio import")
        exec(original.replace('Queue("example", 5, url=sys.argv[1])', "Queue(5)"), {})
        assert "did 10 jobs" in capsys.readouterr().out


async def test_sizes_and_errors_are_those_of_asyncio(server):
    queue = server.queue(maxsize=2)
    assert (queue.maxsize, await queue.empty(), await queue.full()) == (2, True, False)
    with pytest.raises(asyncio.QueueEmpty):
        await queue.get_nowait()
    with pytest.raises(ValueError, match="too many times"):
        queue.task_done()
    queue.put_nowait({"n": 1})
    await queue.put(None)
    assert (await queue.qsize(), await queue.full()) == (2, True)
    with pytest.raises(asyncio.QueueFull):
        await queue.put_nowait(3)
    assert [await queue.get(), await queue.get_nowait()] == [{"n": 1}, None]
    queue.task_done()
    queue.task_done()
    await queue.join()


async def test_a_queue_that_does_not_exist_is_empty(server):
    queue = server.queue()
    assert (await queue.qsize(), await queue.full()) == (0, False)
    await queue.join()
    queue.shutdown()
    with pytest.raises(QueueShutDown):
        await queue.get()
    await queue.delete()
    assert await queue.put(1)


async def test_puts_that_nobody_awaits_keep_their_order_and_report_their_errors(server):
    queue = server.queue(maxsize=20)
    for number in range(21):
        queue.put_nowait(number)
    queue.shutdown()
    with pytest.raises(asyncio.QueueFull):
        await queue.join()
    assert [await queue.get() for _ in range(20)] == list(range(20))


@pytest.mark.parametrize("immediate", [False, True])
async def test_a_shutdown_ends_a_blocked_put_and_then_the_gets(server, immediate):
    queue = server.queue(maxsize=1)
    await queue.put("first")
    blocked = asyncio.create_task(queue.put("second"))
    await server.blocked(1)
    queue.shutdown(immediate)
    with pytest.raises(QueueShutDown):
        await blocked
    if not immediate:
        assert await queue.get() == "first"
        queue.task_done()
    with pytest.raises(QueueShutDown):
        await queue.get()
    await queue.join()


async def test_a_job_belongs_to_the_task_that_called_get(server):
    queue = server.queue()
    await queue.put(1)
    await queue.put(2)
    assert await asyncio.wait_for(queue.get(), 60) == 1

    async def other():
        await queue.get()
        queue.task_done()
        with pytest.raises(ValueError):
            queue.task_done()

    await asyncio.create_task(other())
    assert (await queue.info())["leased"] == 1
    assert server.map("Q.JOB jobs 2")["state"] == "done"
    queue.task_done()
    await queue.join()


@pytest.mark.parametrize("turns", range(12))
async def test_a_get_that_is_cancelled_at_any_point_loses_no_job(server, mini_redis, turns):
    mini_redis.clock.freeze()  # no lease ends
    queue = server.queue()
    await queue.put("first")
    await queue.put("second")

    async def consume():
        await queue.get()
        await asyncio.Event().wait()

    consumer = asyncio.create_task(consume())
    for _ in range(turns):
        await asyncio.sleep(0)
    await cancel(consumer)
    with await queue.get_job() as job:
        assert (job.payload, job.deliveries) == ("first", 1)


async def test_a_job_that_times_out_uses_an_attempt(server):
    queue = server.queue(max_deliveries=1)
    await queue.put("endless")
    with pytest.raises(TimeoutError):
        async with asyncio.timeout(None) as limit:
            await queue.get()
            limit.reschedule(0)
            try:
                await asyncio.Event().wait()
            finally:
                queue.task_done()
    assert (await queue.info())["dead"] == 1


async def test_a_cancelled_task_can_drain_the_queue_before_it_ends(server):
    queue = server.queue()
    await queue.put(1)
    await queue.put(2)
    drained = []

    async def consume():
        try:
            await asyncio.Event().wait()
        except asyncio.CancelledError:
            for get in (queue.get, queue.get_nowait):
                drained.append(await get())
                queue.task_done()
            raise

    consumer = asyncio.create_task(consume())
    await asyncio.sleep(0)
    await cancel(consumer)
    assert drained == [1, 2]
    await queue.join()


async def test_a_job_on_its_way_to_a_cancelled_get_returns(server, mini_redis):
    mini_redis.clock.freeze()
    queue = server.queue()
    getter = asyncio.create_task(queue.get())
    await server.blocked(1)
    server.send("Q.PUT jobs 7")  # without a turn of the event loop, which would read the reply
    await cancel(getter)
    assert await queue.get_nowait() == 7


@pytest.mark.parametrize("waits_in", ["get", "put", "join"])
async def test_a_cancelled_wait_ends_on_the_server_without_any_permission(
    server, mini_redis, waits_in
):
    mini_redis.clock.freeze()
    server.send("ACL SETUSER app on >secret ~jobs +@queue")
    queue = server.queue(maxsize=1, url=server.url.replace("//", "//app:secret@"))
    if waits_in != "get":
        await queue.put("first")
    waiter = asyncio.create_task(
        queue.put("second") if waits_in == "put" else getattr(queue, waits_in)()
    )
    await server.blocked(1)
    await cancel(waiter)
    await server.blocked(0)
    if waits_in != "get":
        assert await queue.get() == "first"
    assert await queue.empty()


async def test_task_done_in_the_finally_block_of_a_cancelled_task_returns_the_job(server):
    queue, working = server.queue(), asyncio.Event()
    await queue.put("job")

    async def consume():
        await queue.get()
        try:
            working.set()
            await asyncio.Event().wait()
        finally:
            queue.task_done()

    consumer = asyncio.create_task(consume())
    await working.wait()
    await cancel(consumer)
    assert await queue.get_nowait() == "job"


async def test_a_task_that_raises_or_gives_up_fails_its_job(server):
    queue = server.queue(max_deliveries=1)

    async def consume():
        raise ValueError(await queue.get())

    await queue.put("raises")
    await asyncio.gather(asyncio.create_task(consume()), return_exceptions=True)
    await queue.put("gives up")
    server.send("Q.PUT jobs not-json")
    await queue.put("good")
    await queue.get()
    queue.task_failed("no luck")
    assert await queue.get() == "good"
    assert (await queue.info())["dead"] == 3


def test_the_end_of_asyncio_run_sends_what_is_left(server):
    queue = server.queue()

    async def main():
        await queue.put("done")
        await queue.put("held")
        await queue.get()
        await queue.get_job()
        queue.task_done()
        queue.put_nowait("new")

    asyncio.run(main())
    info = asyncio.run(queue.info())
    assert (info["total-done"], info["ready"], info["leased"]) == (1, 2, 0)


async def test_closing_ends_a_blocked_get(server):
    async with server.queue() as queue:
        getter = asyncio.create_task(queue.get())
        await server.blocked(1)
    with pytest.raises(QueueConnectionError):
        await getter


@pytest.mark.parametrize("command", ["Q.PUT", "Q.DONE"])
@pytest.mark.parametrize("fault", ["CUTBEFORE", "CUTAFTER", "READONLY", "LOADING", "MASTERDOWN"])
async def test_a_command_takes_effect_once_through_a_fault(server, mini_redis, command, fault):
    mini_redis.faults.on(command, times=1).inject(fault)
    async with server.queue() as queue:
        await queue.put("job")
        await queue.get()
        queue.task_done()
    info = server.map("Q.INFO jobs")
    assert (info["total-done"], info["unfinished"]) == (1, 0)


async def test_a_silent_connection_is_replaced(server, mini_redis):
    mini_redis.faults.on("Q.PUT", times=1).drop_reply()
    queue = server.queue(url=server.url + "?socket_timeout=0.2")
    await queue.put("job")
    assert await queue.qsize() == 1


async def test_options_return_to_a_server_that_has_lost_them(server, mini_redis):
    queue = server.queue(maxsize=3, lease=7.5)
    getter = asyncio.create_task(queue.get())
    await server.blocked(1)
    with mini_redis.outage(discard=True):
        pass
    await queue.put("job")
    assert await getter == "job"
    await server.until(lambda: server.map("Q.INFO jobs")["maxsize"] == 3)


async def test_what_the_server_refuses_is_raised(server):
    server.send("ACL SETUSER app on >secret ~jobs +@queue -q.done")
    url = server.url.replace("//", "//app:secret@")
    queue = server.queue(url=url)
    await queue.put("job")
    await queue.get()
    queue.task_done()
    with pytest.raises(QueueError, match="^NOPERM"):
        await queue.join()
    with pytest.raises(QueueError, match="^NOPERM"):
        await server.queue("other", url=url).get()
    with pytest.raises(QueueError, match="password"):
        await server.queue(url=url.replace("secret", "wrong")).get()
    with pytest.raises(TypeError, match="unknown option 'dealy'"):
        await queue.put("job", dealy=1)


async def test_the_options_of_a_put(server, mini_redis):
    mini_redis.clock.freeze()
    queue = server.queue(codec=TEXT, url=server.url + "?decode_responses=yes")
    assert await queue.put("é", id="a", delay=60, group="g", headers={"trace": "t"}) == "a"
    assert await queue.put("again", id="a") is None
    with pytest.raises(asyncio.QueueEmpty):
        await queue.get_nowait()
    mini_redis.clock.advance(61)
    with await queue.get_job() as job:
        assert (job.payload, job.group, job.headers) == ("é", "g", {"trace": "t"})


@pytest.mark.parametrize("options", [package.QueueOptions, package.PutOptions])
async def test_the_server_knows_every_option(server, options):
    values = {
        "order": "lifo",
        "group_dead": "hold",
        "dead_letter": "dead",
        "id": "a",
        "headers": {},
        "ttl": 3,
    }
    given = {name: values.get(name, 2) for name in options.__annotations__}
    if options is package.QueueOptions:
        await server.queue(**given).put(1)
    else:
        await server.queue(order="priority").put(1, **given)


def test_a_program_without_asyncio_puts_jobs(server, mini_redis):
    server.send("Q.CREATE jobs MAXSIZE 1")
    mini_redis.faults.on("Q.PUT", times=1).cut_after()
    with Producer("jobs", url=server.url) as producer:
        assert producer.put({"n": 1}, id="a") == "a"
        with pytest.raises(asyncio.QueueFull):
            producer.put(2, timeout=0.01)
        blocked = threading.Thread(target=producer.put, args=[3])
        blocked.start()
        assert [server.send("Q.GET jobs")[0][2] for _ in range(2)] == ['{"n":1}', "3"]
        blocked.join()


@pytest.mark.parametrize("server_is", ["down", "silent"])
def test_the_timeout_of_a_producer_holds_without_a_server(server_is, monkeypatch):
    monkeypatch.setattr("mini_redis._producer._LAST_REPLY", 0.05)
    failures = []

    def put(url):
        with Producer("jobs", url=url) as producer:
            for call in (producer.put_nowait, lambda item: producer.put(item, timeout=0.05)):
                failures.append(pytest.raises(QueueConnectionError, call, 1))

    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        if server_is == "silent":
            listener.listen()
        url = f"redis://127.0.0.1:{listener.getsockname()[1]}?socket_timeout=600"
        thread = threading.Thread(target=put, args=[url], daemon=True)
        thread.start()
        thread.join(45)  # without a timeout, a put gives up after a minute
        assert len(failures) == 2


async def test_a_deleted_queue_has_its_options_before_the_next_put(server):
    queue = server.queue(order="priority", max_deliveries=3)
    await queue.put(1)
    server.send("Q.ALTER jobs MAXDELIVERIES 4")
    assert (await queue.info())["maxdeliveries"] == 4
    server.send("FLUSHALL")
    await queue.put(2, id="a", priority=1)
    assert server.map("Q.INFO jobs")["maxdeliveries"] == 3


async def test_a_bulk_put_adds_all_jobs_once_when_there_is_room(server, mini_redis):
    queue = server.queue(maxsize=3)
    mini_redis.faults.on("Q.MPUT", times=1).cut_after()
    assert (await queue.put_all("ab", ttl=600), await queue.put_all([])) == (["1", "2"], [])
    with pytest.raises(asyncio.QueueFull):
        await queue.put_all("abcd")
    blocked = asyncio.create_task(queue.put_all("cd"))
    await server.blocked(1)
    assert (await queue.cancel("1"), await queue.cancel("1")) == (True, False)
    assert await blocked == ["3", "4"]
    with Producer("others", url=server.url) as producer:
        assert (producer.put_all("ab"), producer.cancel("2")) == (["1", "2"], True)


async def test_dead_jobs_are_retried_and_a_lost_reply_retries_none_twice(server, mini_redis):
    queue = server.queue(max_deliveries=1)
    for _ in await queue.put_all("abc"):
        (await queue.get_job()).fail("no luck")
    assert (await queue.job("1"))["attempts"][0]["error"] == "no luck"
    mini_redis.faults.cut_connections()
    assert (await queue.retry("1"), await queue.retry("1")) == (True, False)
    mini_redis.faults.on("Q.RETRY", times=1).cut_after()
    with pytest.raises(QueueConnectionError, match="may have run"):
        await queue.retry("2")
    assert (await queue.retry_all(), await queue.job("4")) == (1, None)


async def test_puts_are_debounced(server, mini_redis):
    mini_redis.clock.freeze()
    queue = server.queue()
    for version in range(3):
        await queue.put(version, max_delay=11, delay=5, replace=True, id="a")
        assert (await queue.job("a"))["state"] == "delayed"
        mini_redis.clock.advance(4)
    assert (await queue.get_nowait(), await queue.qsize()) == (2, 0)


async def test_a_schedule_runs_missed_times_unless_it_opts_out(server: Any) -> None:
    queue = server.queue()
    listed = []
    for options in {}, {"missed": "skip"}, {}, {"missed": "skip"}, {"missed": None}:
        await queue.repeat("tick", 1, every=3600, **options)
        listed += await queue.repeats()
    assert [each["missed"] for each in listed] == ["run", "skip", "run", "skip", "run"]
    assert len({each["next"] for each in listed}) == 1


async def test_schedules(server, mini_redis):
    mini_redis.clock.freeze()
    queue = server.queue()
    await queue.repeat("tick", 1, every=60, group="g")
    await queue.repeat("night", 2, zone="Europe/Berlin", cron="0 4 * * *", missed="run")
    listed = {each["name"]: each["zone"] for each in await queue.repeats()}
    assert listed == {"tick": None, "night": "Europe/Berlin"}
    assert (await queue.unrepeat("night"), await queue.unrepeat("night")) == (True, False)
    mini_redis.clock.advance(61)
    with await queue.get_job() as job:
        assert (job.payload, job.group) == (1, "g")


async def test_a_queue_and_a_group_are_paused(server, mini_redis):
    queue = server.queue()
    await queue.put(1, group="g")
    await queue.put(2)
    await queue.pause(600)
    await queue.pause(group="g")
    with pytest.raises(asyncio.QueueEmpty):
        await queue.get_nowait()
    mini_redis.clock.advance(601)
    assert await queue.get_nowait() == 2
    await queue.resume(group="g")
    assert await queue.get_nowait() == 1


async def test_a_refused_result_holds_up_no_other_command(server, mini_redis):
    queue = server.queue()
    await queue.put(1)
    with mini_redis.faults.on("Q.DONE").error("OOM full"):
        (await queue.get_job()).done("large")
        assert await queue.cancel("1")
        await queue.aclose()
