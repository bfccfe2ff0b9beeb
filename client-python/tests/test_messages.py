"""A producer cannot write into a worker's log: no payload appears there, and no line of its own."""

import asyncio
import functools

import pytest

from mini_redis import JSON, TEXT, Codec, DoNotRetry, QueueError, Worker

HOSTILE = "x\nFORGED\r\x1b[2J\x85\u2028\u202e"
ESCAPED = r"x\nFORGED\r\x1b[2J\x85\u2028\u202e"
UNDECODABLE = b'{"name":"M\xfcller","card":"4111-SECRET"}'


def reject(value):
    raise ValueError(f"invalid: {value}")


QUOTING = Codec(reject, reject)


def chain(error):
    """Also the exceptions that a traceback leaves out, which an error tracker can show."""
    return [error, *chain(error.__cause__), *chain(error.__context__)] if error else []


def assert_clean(caplog):
    assert caplog.records
    errors = [chain(record.exc_info[1]) for record in caplog.records if record.exc_info]
    assert "SECRET" not in caplog.text + repr([errors, [each.args for each in caplog.records]])
    assert "\nFORGED" not in caplog.text
    assert not set(caplog.text) & set("\r\x1b\x85\u2028\u202e")


@pytest.mark.parametrize("codec", [JSON, TEXT, QUOTING])
async def test_a_payload_that_cannot_be_decoded_is_not_shown(server, caplog, codec):
    server.redis.execute_command("Q.PUT", "jobs", UNDECODABLE, "ID", HOSTILE)
    async with server.queue(codec=codec, max_deliveries=1) as queue, Worker(queue, print):
        with pytest.raises(QueueError, match="^JOBDEAD.*cannot decode the payload") as raised:
            await queue.result(HOSTILE)
        error = (await queue.job(HOSTILE))["error"]
    assert "SECRET" not in str(raised.value)
    assert ("invalid: " if codec is QUOTING else "in position 10") in error
    assert f"cannot decode job {ESCAPED} of queue jobs" in caplog.text
    assert_clean(caplog)


async def test_a_put_that_cannot_be_sent_does_not_show_its_payload(server, caplog):
    queue = server.queue(codec=Codec(str, str))
    queue.put_nowait("SECRET\ud800")
    with pytest.raises(UnicodeEncodeError):
        await queue.aclose()
    assert_clean(caplog)


async def fails(job, other):
    raise ValueError


async def returns_what_cannot_be_encoded(job, other):
    return job.payload


async def fails_in_a_step(job, other):
    await job.steps.run(job.id, lambda: 1 / 0)


async def fails_in_a_step_for_good(job, other):
    async def work():
        raise DoNotRetry

    await job.steps.run(job.id, work)


async def repeats_a_step(job, other):
    for _ in range(2):
        await job.steps.run(job.id, int)


async def cancels_a_step(job, other):
    async def work():
        limit.reschedule(0)
        await asyncio.Event().wait()

    async with asyncio.timeout(None) as limit:
        await job.steps.run(job.id, work)


async def receives_what_cannot_be_decoded(job, other):
    await other("jobs").send(job.id, job.id, job.payload)
    await job.steps.await_(job.id, codec=QUOTING)


async def puts_a_child_that_cannot_be_encoded(job, other):
    await job.steps.gather(job.id, other("children", codec=QUOTING), [job.payload])


async def has_a_child_whose_result_cannot_be_decoded(job, other):
    await job.steps.gather(job.id, other("children", result_codec=QUOTING), [job.payload])


async def has_a_child_that_cannot_be_decoded(job, other):
    await job.steps.gather(job.id, other("undecodable"), [job.payload])


@pytest.mark.parametrize(
    "handler",
    [
        fails,
        returns_what_cannot_be_encoded,
        fails_in_a_step,
        fails_in_a_step_for_good,
        repeats_a_step,
        cancels_a_step,
        receives_what_cannot_be_decoded,
        puts_a_child_that_cannot_be_encoded,
        has_a_child_whose_result_cannot_be_decoded,
        has_a_child_that_cannot_be_decoded,
    ],
)
async def test_a_failure_shows_no_payload_and_escapes_names(server, mini_redis, caplog, handler):
    mini_redis.faults.on("Q.STEP", times=1, optional=True).error("OOM full")
    queue = server.queue(result_codec=QUOTING, max_deliveries=1)
    await queue.put("SECRET", id=HOSTILE, group=HOSTILE, headers={HOSTILE: HOSTILE})
    async with (
        Worker(queue, functools.partial(handler, other=server.queue)),
        Worker(server.queue("children"), lambda job: job.payload),
        Worker(server.queue("undecodable", codec=QUOTING, max_deliveries=1), print),
    ):
        await server.until(lambda: server.map("Q.INFO jobs")["dead"])
    assert f"job {ESCAPED} of queue jobs" in caplog.text
    assert_clean(caplog)


def quote(text, place):
    error = ValueError(text if place != "note" else "harmless")
    if place == "note":
        error.add_note(text)
    if place == "group":
        raise ExceptionGroup("outer", [ExceptionGroup(text, [error])])
    if place == "cause":
        raise KeyError from error
    try:
        raise error
    finally:
        if place == "context":
            raise KeyError


@pytest.mark.parametrize("in_step", [False, True])
@pytest.mark.parametrize("place", ["message", "note", "group", "cause", "context"])
async def test_an_exception_of_a_handler_is_escaped_and_keeps_its_traceback(
    server, caplog, place, in_step
):
    async def handle(job):
        if in_step:
            await job.steps.run("a", quote, job.payload, place)
        quote(job.payload, place)

    async with server.queue(max_deliveries=1) as queue, Worker(queue, handle):
        await queue.put(HOSTILE)
        await queue.join()
    assert ESCAPED in caplog.text and "ValueError: " in caplog.text
    assert ", in handle\n" in caplog.text or ", in quote\n" in caplog.text
    assert_clean(caplog)


async def test_a_harmless_exception_is_logged_as_it_is(server, caplog):
    async with server.queue(max_deliveries=1) as queue, Worker(queue, lambda job: 1 / 0):
        await queue.put("job")
        await queue.join()
    assert [each.exc_info[0] for each in caplog.records if each.exc_info] == [ZeroDivisionError]


async def test_an_error_of_the_server_is_escaped(server):
    async with server.queue(max_deliveries=1) as queue:
        id = await queue.put("job")
        (await queue.get_job()).fail("\x1b[2J")
        with pytest.raises(QueueError, match=r"^JOBDEAD.*: \\x1b\[2J$"):
            await queue.result(id)


@pytest.mark.parametrize("id", ["order:4711/Müller & 李 'a' \"b\" C:\\new", "long" * 100])
async def test_an_ordinary_id_stays_whole(server, caplog, id):
    async with server.queue(max_deliveries=1) as queue, Worker(queue, lambda job: 1 / 0):
        await queue.put("job", id=id)
        await queue.join()
    assert f"job {id} of queue jobs has failed" in caplog.text
