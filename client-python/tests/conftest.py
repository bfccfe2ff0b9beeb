"""The tests never sleep for an outcome: they wait for a state of the server, or move its clock."""

import asyncio
import inspect
import itertools
import os
import subprocess

import pytest

from mini_redis import Queue


def pytest_collection_modifyitems(config, items):
    """With SAMPLE=N, a test marked `sampled` runs every Nth of its cases. SEED decides which."""
    step, seed = (int(os.environ.get(name, 1)) for name in ("SAMPLE", "SEED"))
    sampled = [item for item in items if item.get_closest_marker("sampled")]
    left_out = []
    for _, group in itertools.groupby(sampled, lambda item: item.function):
        cases = list(group)
        first = seed % min(step, len(cases))
        left_out += [case for index, case in enumerate(cases) if index % step != first]
    items[:] = [item for item in items if item not in left_out]
    config.hook.pytest_deselected(items=left_out)


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem):
    """Runs a coroutine function, so that the tests need no further plugin."""
    if not inspect.iscoroutinefunction(pyfuncitem.obj):
        return None
    arguments = {
        name: pyfuncitem.funcargs[name] for name in inspect.signature(pyfuncitem.obj).parameters
    }

    async def run():
        async with asyncio.timeout(60):
            await pyfuncitem.obj(**arguments)

    asyncio.run(run())
    return True


class Server:
    """The test server, as the tests of the queue look at it."""

    def __init__(self, mini_redis):
        self.url = mini_redis.url
        self.redis = mini_redis.client(decode_responses=True)

    def queue(self, name="jobs", maxsize=0, **options):
        return Queue(name, maxsize, **{"url": self.url, **options})

    def send(self, line):
        return self.redis.execute_command(*line.split())

    def map(self, line):
        reply = self.send(line)
        return reply if isinstance(reply, dict) else dict(zip(reply[::2], reply[1::2]))

    async def until(self, condition):
        while not condition():
            await asyncio.sleep(0.002)

    async def job_is(self, state, job="jobs 1"):
        await self.until(lambda: self.map(f"Q.JOB {job}")["state"] == state)
        return self.map(f"Q.JOB {job}")

    async def blocked(self, clients):
        await self.until(lambda: self.redis.info("clients")["blocked_clients"] == clients)


@pytest.fixture
def server(mini_redis):
    return Server(mini_redis)


@pytest.fixture(scope="session")
def certificate(tmp_path_factory):
    """A file with a key, and its certificate for the name localhost only."""
    file = tmp_path_factory.mktemp("tls") / "localhost.pem"
    command = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test"
    names = ["-addext", "subjectAltName=DNS:localhost", "-keyout", "-"]
    file.write_bytes(subprocess.check_output([*command.split(), *names]))
    return file
