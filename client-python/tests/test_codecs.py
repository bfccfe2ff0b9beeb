"""JSON refuses what it could store only in another form."""

import collections
import enum
from typing import Any

import pytest

from mini_redis import JSON, Job, Producer, Worker


class Color(enum.StrEnum):
    RED = "red"


@pytest.mark.parametrize(
    "value",
    [
        {17: "anna"},
        {1: "a", "1": "b"},
        {True: 1},
        {None: 1},
        {1.5: 1},
        {(1, 2): 1},
        {"orders": [({"lines": {3: 1}},)]},
        collections.Counter([7, 7]),
    ],
)
def test_a_key_that_is_no_str_is_refused(value: Any) -> None:
    with pytest.raises(TypeError, match="keys of a dict must be str in JSON, not [a-zA-Z]+: conv"):
        JSON.encode(value)


def test_other_values_come_back_equal() -> None:
    shared = {"17": "anna"}
    value = {"": [shared, shared, None, True, 2**70, 0.1, "é"], Color.RED: {}}
    assert JSON.decode(JSON.encode(value)) == value


def test_a_cycle_is_refused() -> None:
    cycle: list[Any] = []
    cycle.append({"again": cycle})
    with pytest.raises(ValueError, match="Circular"):
        JSON.encode(cycle)


async def test_nothing_is_stored_for_such_a_key(server: Any) -> None:
    queue, value = server.queue(), {1: "a", "1": "b"}
    with pytest.raises(TypeError):
        await queue.put(value)
    with pytest.raises(TypeError):
        await queue.put_all([{}, value])
    with pytest.raises(TypeError):
        await queue.repeat("tick", value, every=60)
    with pytest.raises(TypeError):
        await queue.send("1", "approval", value)
    with pytest.raises(TypeError), Producer("jobs", url=server.url) as producer:
        producer.put(value)
    assert (await queue.qsize(), await queue.repeats()) == (0, [])


@pytest.mark.parametrize("place", ["step", "child", "result"])
async def test_a_job_that_produces_such_a_key_is_dead(server: Any, place: str) -> None:
    queue, value = server.queue(), {17: "anna"}

    async def handle(job: Job[Any]) -> Any:
        if place == "step":
            await job.steps.run("load", lambda: value)
        elif place == "child":
            await job.steps.gather("pages", server.queue("pages"), [value])
        else:
            return value

    await queue.put("job")
    async with Worker(queue, handle):
        await server.until(lambda: server.map("Q.JOB jobs 1")["state"] not in ("ready", "leased"))
    job = server.map("Q.JOB jobs 1")
    assert (job["state"], job["deliveries"]) == ("dead", 1)
    assert "must be str in JSON, not int" in job["error"]
    assert "anna" not in job["error"]
