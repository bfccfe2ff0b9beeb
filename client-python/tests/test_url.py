"""A URL's password reaches only the server that the URL names."""

import asyncio
import contextlib
import ssl
import traceback
from urllib.parse import quote

import pytest
import redis

from mini_redis import Producer, Queue, QueueError, Worker
from mini_redis._protocol import Retries


async def put_with_queue(url):
    async with Queue("jobs", url=url) as queue:
        return await queue.put("job")


async def put_with_producer(url):
    with Producer("jobs", url=url) as producer:
        return await asyncio.to_thread(producer.put, "job")


@pytest.fixture(params=[put_with_queue, put_with_producer])
def put(request, monkeypatch):
    """A put that gives up at its first failure."""
    create = Retries.__init__
    monkeypatch.setattr(Retries, "__init__", lambda self, command, _: create(self, command, 0))
    return request.param


def everything_in(error):
    """What a traceback or an error tracker can show, also of suppressed exceptions."""
    if error is None:
        return ""
    own = "".join(traceback.format_exception_only(error)) + repr(error) + repr(vars(error))
    return own + everything_in(error.__cause__) + everything_in(error.__context__)


def accept(words):
    """redis-py 8 asks for RESP3, and checks the reply."""
    return b"%1\r\n+proto\r\n:3\r\n" if words[0] == b"HELLO" else b"+OK\r\n"


@contextlib.asynccontextmanager
async def fake_server(reply, tls=None):
    """Yields its port, and the commands that it has received."""
    received = []

    async def serve(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            while count := await reader.readline():
                lines = [await reader.readline() for _ in range(2 * int(count[1:]))]
                received.append([word.strip() for word in lines[1::2]])
                writer.write(reply(received[-1]))

    server = await asyncio.start_server(serve, "127.0.0.1", ssl=tls)
    with contextlib.closing(server):
        yield server.sockets[0].getsockname()[1], received


@pytest.mark.parametrize("client", [Queue, Producer])
@pytest.mark.parametrize(
    "url",
    [
        "redis://:SECRET/x@host",
        "redis://:SECRET?x@host",
        "rediss://user:SECRET#x@host",
        "redis://:4711/SECRET@host",
        "redis://:x@SECRET/x@host",
        "redis://:[SECRET]@host",
        "redis://:SECRET\u2100@host",
        "redis://:SECRET\udcff@host",
        "redis://:SECRET%C3%A9@host?encoding=ascii",
        "redis://:SECRET",
        "redis://host?password=x&SECRET=y",
        "redis://:SECRET@host?db=SECRET",
        "unix://:x/SECRET@/run/redis.sock",
        "unix:/:SECRET@/run/redis.sock",
        "unix:///run/redis.sock&password=SECRET",
        "redis://host,password=SECRET",
        "user:SECRET@host",
        b"redis://:SECRET@host",
    ],
    ids=ascii,
)
def test_an_invalid_url_fails_at_once_and_is_not_quoted(client, url):
    with pytest.raises(ValueError, match="percent-encode") as raised:
        client("jobs", url=url)
    assert "SECRET" not in everything_in(raised.value).upper()


@pytest.mark.parametrize("client", [Queue, Producer])
def test_the_path_of_a_socket_may_have_an_at_sign(client):
    client("jobs", url="unix:///run/redis@main.sock?password=x")


async def test_an_encoded_password_works(server, put):
    password = "a/b?c#d@e[f]%"
    server.send(f"ACL SETUSER app on >{password} ~jobs +@queue")
    assert await put(server.url.replace("//", f"//app:{quote(password, safe='')}@")) == "1"


async def test_a_wrong_password_is_not_quoted(server, put, caplog):
    with pytest.raises(QueueError) as raised:
        await put(server.url.replace("//", "//nobody:SECRET@"))
    assert "SECRET" not in everything_in(raised.value) + caplog.text


async def test_a_server_without_auth_quotes_the_password_in_vain(put, caplog):
    def unknown(words):
        quoted = b" ".join(b"'%s'" % word for word in words[1:])
        return b"-ERR unknown command '%s', with args beginning with: %s\r\n" % (words[0], quoted)

    async with fake_server(unknown) as (port, _):
        with pytest.raises(QueueError, match="unknown command") as raised:
            await put(f"redis://:SECRET@127.0.0.1:{port}")
    assert "SECRET" not in everything_in(raised.value) + caplog.text


@pytest.mark.parametrize(
    "failure",
    [
        redis.ResponseError("unknown command 'AUTH'"),
        redis.ConnectionError("closed"),
        TimeoutError(),
    ],
    ids=repr,
)
def test_a_failure_after_a_refused_hello_does_not_have_the_password_in_its_context(failure):
    """Since 8.2, redis-py falls back to AUTH while it handles the error of HELLO."""
    failure.__context__ = redis.ResponseError(
        "unknown command 'HELLO', with args beginning with: '3' 'AUTH' 'default' 'SECRET'"
    )
    retries = Retries(("Q.PUT", "jobs"), 0)
    with pytest.raises(QueueError):
        for _ in range(2):
            retries.pause_after(failure, was_sent=False)
    assert "unknown command 'HELLO'" in everything_in(failure)
    assert "SECRET" not in everything_in(failure)


def test_no_repr_has_the_password():
    url = "redis://:SECRET@host"
    queue = Queue("jobs", url=url)
    assert "SECRET" not in repr([queue, Worker(queue, print), Producer("jobs", url=url)])
    for name in (url.encode(), redis.Redis.from_url(url)):
        with pytest.raises(TypeError) as raised:
            Queue(name)
        assert "SECRET" not in everything_in(raised.value)


@pytest.mark.parametrize(
    ("host", "options", "connects"),
    [
        ("localhost", "ssl_ca_certs={}", True),
        ("localhost", "", False),
        ("127.0.0.1", "ssl_ca_certs={}", False),
        ("127.0.0.1", "ssl_ca_certs={}&ssl_cert_reqs=optional", False),
        ("127.0.0.1", "ssl_ca_certs={}&ssl_check_hostname=false", True),
        ("127.0.0.1", "ssl_cert_reqs=none", True),
    ],
)
async def test_tls_checks_the_host_name_unless_the_url_opts_out(
    put, certificate, host, options, connects
):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate)
    async with fake_server(accept, tls) as (port, received):
        url = f"rediss://:SECRET@{host}:{port}?{options.format(certificate)}"
        if connects:
            await put(url)
        else:
            with pytest.raises(QueueError) as raised:
                await put(url)
            assert "CERTIFICATE_VERIFY_FAILED" in everything_in(raised.value)
            assert "SECRET" not in everything_in(raised.value)
    assert any(b"SECRET" in words for words in received) == connects
