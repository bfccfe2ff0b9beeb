"""A newer server may add fields, elements and states to its replies."""

from mini_redis import Worker
from mini_redis._link import Link
from mini_redis._protocol import description


def test_a_field_may_have_any_shape():
    reply = [b"state", b"parked", b"spans", [[1, 2], [b"a"], [b"b", 3]]]
    assert description(reply) == {"state": "parked", "spans": [[1, 2], ["a"], {"b": 3}]}


async def test_a_flow_runs_with_further_elements_and_an_unknown_state(server, monkeypatch):
    queue, call = server.queue(), Link.call

    async def newer(link, *command, **options):
        reply = await call(link, *command, **options)
        if command[0] == "Q.STEPS" and "all" in command:
            return [[id, b"parked", *rest, 7] for id, _, *rest in reply]
        return [[*job, [7]] for job in reply] if command[0] == "Q.GET" and reply else reply

    async def handle(job):
        return [child.state for child in await job.steps.gather_settled("all", queue, job.payload)]

    monkeypatch.setattr(Link, "call", newer)
    async with Worker(queue, handle):
        assert await queue.result(await queue.put([[]])) == ["parked"]
