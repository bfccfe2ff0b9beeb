"""Nothing that handlers can exhaust stands between a worker and its server."""

import asyncio
import concurrent.futures
import contextlib
import socket
import ssl
import threading
from urllib.parse import urlsplit

import pytest

from mini_redis import Queue, Worker


@contextlib.asynccontextmanager
async def proxy(server, tls=None, holds_lengths_until=None):
    """Yields its port. It holds back each Q.LEN until an event."""

    async def copy(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            while data := await reader.read(1 << 16):
                if b"Q.LEN" in data:
                    await holds_lengths_until.wait()
                writer.write(data)

    async def serve(reader, writer):
        replies, requests = await asyncio.open_connection("127.0.0.1", urlsplit(server.url).port)
        await asyncio.gather(copy(reader, requests), copy(replies, writer))

    with contextlib.closing(await asyncio.start_server(serve, "127.0.0.1", ssl=tls)) as listener:
        yield listener.sockets[0].getsockname()[1]


async def renewal(server):
    def count():
        return server.redis.info("commandstats").get("cmdstat_q.extend", {"calls": 0})["calls"]

    before = count()
    await server.until(lambda: count() > before)


@pytest.mark.parametrize("scheme", ["redis", "rediss"])
async def test_it_reconnects_renews_and_acknowledges_while_the_default_pool_is_full(
    server, mini_redis, certificate, scheme
):
    asyncio.get_running_loop().set_default_executor(concurrent.futures.ThreadPoolExecutor(1))
    filled, end, tls, options = threading.Event(), threading.Event(), None, ""
    if scheme == "rediss":
        tls, options = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), f"?ssl_ca_certs={certificate}"
        tls.load_cert_chain(certificate)

    async def handle(job):
        if job.payload == "long":
            await asyncio.to_thread(lambda: filled.set() or end.wait())

    async with (
        proxy(server, tls) as port,
        Queue("jobs", url=f"{scheme}://localhost:{port}{options}", lease=1) as queue,
        Worker(queue, handle),
    ):
        try:
            await queue.put("long")
            await server.until(filled.is_set)
            mini_redis.faults.cut_connections()
            await renewal(server)
            await queue.result(await queue.put("short"))
        finally:
            end.set()


async def test_it_renews_and_acknowledges_while_a_handler_has_many_commands_waiting(server):
    waiting, is_done = [], asyncio.Event()

    async def handle(job):
        waiting.extend(asyncio.create_task(queue.qsize()) for _ in range(100))
        await renewal(server)

    async with (
        proxy(server, holds_lengths_until=is_done) as port,
        Queue("jobs", url=f"redis://127.0.0.1:{port}?socket_timeout=600", lease=1) as queue,
        Worker(queue, handle),
    ):
        await queue.put("job")
        await server.job_is("done")
        is_done.set()
        await asyncio.gather(*waiting)


async def test_it_connects_when_no_thread_can_be_started(server, monkeypatch):
    def refuse(thread):
        raise RuntimeError("can't start new thread")

    with monkeypatch.context() as patch:
        patch.setattr(threading.Thread, "start", refuse)
        async with Queue("jobs", url=f"redis://localhost:{urlsplit(server.url).port}") as queue:
            assert await queue.put("job") == "1"


async def test_the_next_address_of_a_name_is_tried_at_once(server, monkeypatch):
    resolve, port = socket.getaddrinfo, urlsplit(server.url).port
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        both = [
            *resolve(*refusing.getsockname(), type=socket.SOCK_STREAM),
            *resolve("127.0.0.1", port, type=socket.SOCK_STREAM),
        ]
        monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: both)
        async with Queue("jobs", url="redis://queues") as queue:
            assert await queue.put("job") == "1"
