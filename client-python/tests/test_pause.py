"""After a handler has paused its queue or job group, its worker starts no further job of it."""

import asyncio
import contextlib
from urllib.parse import urlsplit

import pytest

from mini_redis import Worker


@contextlib.asynccontextmanager
async def delaying_replies(server, marker, held, until):
    """Yields the URL of a proxy. It sets `held` and waits at each reply that has the marker."""

    async def copy(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            while data := await reader.read(1 << 16):
                if marker in data:
                    held.set()
                    await until.wait()
                writer.write(data)

    async def serve(reader, writer):
        replies, requests = await asyncio.open_connection("127.0.0.1", urlsplit(server.url).port)
        await asyncio.gather(copy(reader, requests), copy(replies, writer))

    with contextlib.closing(await asyncio.start_server(serve, "127.0.0.1")) as listener:
        yield f"redis://127.0.0.1:{listener.sockets[0].getsockname()[1]}"


@pytest.mark.parametrize("group, starts", [(None, False), ("a", False), ("b", True)])
async def test_a_job_that_is_on_its_way_goes_back_without_using_an_attempt(server, group, starts):
    on_its_way, paused, started = asyncio.Event(), asyncio.Event(), []

    async def handle(job):
        started.append((job.payload, job.deliveries))
        if job.payload == "pausing":
            await producer.put("latecomer", group="a")
            await on_its_way.wait()
            await queue.pause(group=group)
            paused.set()

    async with (
        delaying_replies(server, b"latecomer", on_its_way, paused) as url,
        server.queue() as producer,
        server.queue(url=url) as queue,
        Worker(queue, handle),
    ):
        await producer.put("pausing")
        await paused.wait()
        await server.until(lambda: server.map("Q.INFO jobs")["leased"] == 0)
        assert (("latecomer", 1) in started) == starts

        await queue.resume(group=group)
        await queue.join()
    assert started == [("pausing", 1), ("latecomer", 1)]
