"""The tests never sleep for an outcome: they wait for a state of the server, or move its clock."""

import asyncio
import contextlib
import inspect
import itertools
import os
import socket
import subprocess
import threading
import time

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


class Network:
    """A proxy that can delay replies. It has threads of its own, so it outlives an event loop."""

    def __init__(self, port):
        self.latency = 0
        #: If false, a blocking command cannot be interrupted, as with TLS.
        self.passes_half_close = True
        self.connections = set()
        self.is_holding = False
        self._marker, self._gate = None, threading.Event()
        self._port = port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"redis://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def hold(self, marker=b""):
        """Keeps back the replies that have the marker, until `let_through`."""
        self._marker, self._gate, self.is_holding = marker, threading.Event(), False

    def let_through(self):
        self._marker = None
        self._gate.set()

    def close(self):
        self.let_through()
        for each in (self._listener, *self.connections):
            _shut_down(each, socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._serve, args=[client], daemon=True).start()

    def _serve(self, client):
        with client, socket.create_connection(("127.0.0.1", self._port)) as server:
            for each in (client, server):
                each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.connections.add(server)
            requests = threading.Thread(target=self._pass_requests, args=[client, server])
            requests.start()
            with contextlib.suppress(OSError):
                while reply := server.recv(1 << 16):
                    if (marker := self._marker) is not None and marker in reply:
                        self.is_holding = True
                        self._gate.wait()
                    time.sleep(self.latency)
                    client.sendall(reply)
            _shut_down(client, socket.SHUT_RDWR)
            requests.join()
            self.connections.remove(server)

    def _pass_requests(self, client, server):
        with contextlib.suppress(OSError):
            while request := client.recv(1 << 16):
                server.sendall(request)
        if self.passes_half_close:
            _shut_down(server, socket.SHUT_WR)


def _shut_down(sock, how):
    with contextlib.suppress(OSError):
        sock.shutdown(how)


@pytest.fixture
def network(mini_redis):
    with contextlib.closing(Network(mini_redis.port)) as network:
        yield network


@pytest.fixture(scope="session")
def certificate(tmp_path_factory):
    """A file with a key, and its certificate for the name localhost only."""
    file = tmp_path_factory.mktemp("tls") / "localhost.pem"
    command = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test"
    names = ["-addext", "subjectAltName=DNS:localhost", "-keyout", "-"]
    file.write_bytes(subprocess.check_output([*command.split(), *names]))
    return file
