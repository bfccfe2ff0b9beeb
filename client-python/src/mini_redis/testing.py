"""A server for tests, as a child process, with its clock, faults and journal."""

import importlib
import importlib.util
import os
import shutil
import subprocess
import tempfile
import threading
import warnings
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any, Self
from urllib.parse import urlsplit

import redis

from ._durability import never_ask
from ._errors import DOCS_URL
from ._protocol import fields, millis, text

__all__ = [
    "Clock",
    "Fault",
    "FaultScope",
    "Faults",
    "Journal",
    "JournalEntry",
    "MiniRedis",
    "Outage",
]

_VARIABLE = "MINI_REDIS_EXECUTABLE"
_FOR_OTHER_JVMS = ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")


def _test_server(*arguments: str) -> list[str]:
    """The command line of the named program, else of the server's package, else of the PATH."""
    named = os.environ.get(_VARIABLE)
    unsupported = None
    installed = importlib.util.find_spec("mini_redis_server")
    if not named and installed and installed.origin:  # pip uninstall leaves a cache of --prepare
        package = importlib.import_module("mini_redis_server")
        try:
            return list(package.command("test-server", *arguments))
        except FileNotFoundError as error:
            unsupported = error
    found = shutil.which(named or "mini-redis")
    if found is None:
        problem = (
            f"{_VARIABLE} is {named}, which is no program"
            if named
            else "The server is neither installed as a package nor on the PATH"
        )
        raise unsupported or FileNotFoundError(
            f"{problem}. Install the package mini-redis-server, or set {_VARIABLE} to"
            f" bin/mini-redis of an archive or a clone. See {DOCS_URL}docs/guides/python.md"
        )
    return [found, "test-server", *arguments]


class MiniRedis:
    """Starts `mini-redis test-server`, with further arguments such as "--requirepass", "secret".

    It has no way to attach to a running server, so it can only ever reset its own.
    """

    def __init__(self, *arguments: str) -> None:
        self._arguments = arguments
        self._lock = threading.Lock()
        self._clients: list[redis.Redis] = []
        self._baseline_clients = 0  # the first ones, which outlast a reset
        self._baseline = False
        self._was_replaced = False
        self.clock = Clock(self)
        self.faults = Faults(self)
        self.journal = Journal(self, ())
        self._start()

    def _start(self, *more: str) -> None:
        command = _test_server(*self._arguments, *more)
        with tempfile.TemporaryFile("a+") as log:
            self._process = subprocess.Popen(
                command,
                env={name: os.environ[name] for name in os.environ if name not in _FOR_OTHER_JVMS},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
            assert self._process.stdout is not None
            # A clone builds the server first, and the JVM may print warnings.
            url = next((line for line in self._process.stdout if line.startswith("redis")), None)
            if url is None:
                self._end_process()
                log.seek(0)
                raise RuntimeError(f"{command[0]} has not started:\n{log.read()}")
        self.url = url.strip()
        never_ask(self.url)
        address = urlsplit(self.url)
        self.host, self.port = address.hostname or "", address.port or 0
        self._control: Any = redis.Redis.from_url(self.url, socket_timeout=60)
        try:
            self._send("TEST.RESET")  # connects before a fault can affect the handshake
        except redis.RedisError as error:
            self.close()
            if "node of a cluster" in str(error):
                raise RuntimeError(
                    "The test server cannot run as a cluster: remove cluster-enabled and"
                    f" cluster-nodes. See {DOCS_URL}docs/guides/python.md"
                ) from None
            raise RuntimeError(f"the test server cannot be reset: {error}") from error

    def _send(self, *command: Any) -> Any:
        __tracebackhide__ = True
        if self._process.poll() is not None:  # its port may be another server's by now
            raise redis.ConnectionError("the test server has exited")
        try:
            with self._lock:  # one connection, which outlasts faults and outages
                return self._control.execute_command(*command)
        except redis.ResponseError as error:
            code, _, message = str(error).partition(" ")
            if code == "ASSERTION":
                raise AssertionError(message.replace("\t", "\n")) from None
            raise

    def client(self, **options: Any) -> redis.Redis:
        """A new client of redis-py, which a reset disconnects unless it precedes the baseline."""
        self._clients.append(redis.Redis.from_url(self.url, **options))
        return self._clients[-1]

    def reset(self) -> None:
        """Returns to the baseline, with real time, no faults and an empty journal.

        A server that a test has shut down or locked is replaced, on the same port if possible.
        """
        self._disconnect_clients()
        self.faults._without_effect.clear()
        try:
            self._send("TEST.RESET")
        except redis.RedisError as error:
            if self._baseline:
                raise RuntimeError("the test server is unusable, and its baseline lost") from error
            self.close()
            self._was_replaced = True
            try:
                self._start("--port", str(self.port))
            except RuntimeError:
                self._start()

    def set_baseline(self) -> None:
        """Makes the current data, users and settings the state that `reset` returns to."""
        self._send("TEST.SNAPSHOT", "SAVE", "baseline")
        self._send("TEST.SNAPSHOT", "BASELINE", "baseline")
        self._baseline = True
        self._baseline_clients = len(self._clients)

    def outage(self, *, discard: bool = False) -> "Outage":
        """Closes all connections now, and refuses new ones. `discard` loses the data."""
        self._send("TEST.OUTAGE", "START", 86_400_000, "SKIPME", *(["DISCARD"] if discard else []))
        return Outage(self)

    def await_idle(self, *queues: str, timeout: float | timedelta = 10) -> None:
        """Blocks until these queues, or all, have no job that is running or could run.

        Raises AssertionError with the jobs that still run after `timeout` seconds of real time.
        A coroutine calls it through `asyncio.to_thread`, so that its workers keep running.
        """
        __tracebackhide__ = True
        total = left = millis(timeout)
        while True:  # in short waits, since handlers may need the control connection too
            wait = min(left, 100)
            try:
                self._send("TEST.AWAITIDLE", wait, *queues)
                return
            except AssertionError as error:
                left -= wait
                if left == 0:
                    busy = str(error).partition("\n")[2]
                    raise AssertionError(f"not idle after {total} ms:\n{busy}") from None

    def assert_used(self) -> None:
        """Raises AssertionError if no client has ever connected."""
        __tracebackhide__ = True
        if not self._was_replaced:  # which takes a client
            self._send("TEST.ASSERTUSED")

    def report(self) -> str:
        """The keys and the last commands, for a person who looks at a failed test."""
        return text(self._send("TEST.REPORT"))

    def close(self) -> None:
        self._baseline_clients = 0
        self._disconnect_clients()
        self._control.connection_pool.disconnect()
        self._end_process()

    def _disconnect_clients(self) -> None:
        while len(self._clients) > self._baseline_clients:
            self._clients.pop().connection_pool.disconnect()

    def _end_process(self) -> None:
        with self._process:
            self._process.terminate()
            try:
                self._process.wait(10)
            except subprocess.TimeoutExpired:
                self._process.kill()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Outage:
    """An outage. It ends with `close`, with its `with` block, or with the next reset."""

    def __init__(self, server: MiniRedis) -> None:
        self._server = server

    def close(self) -> None:
        self._server._send("TEST.OUTAGE", "STOP")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Clock:
    """The server's clock. A move returns its new time, when all that fell due has happened."""

    def __init__(self, server: MiniRedis) -> None:
        self._server = server

    def advance(self, time: float | timedelta) -> datetime:
        """Moves it forward; a number means seconds."""
        return self._move("ADVANCE", millis(time))

    def set(self, moment: datetime) -> datetime:
        """Sets it to a time in the future or the past."""
        return self._move("SET", millis(moment.timestamp()))

    def freeze(self) -> None:
        self._server._send("TEST.CLOCK", "FREEZE")

    def unfreeze(self) -> None:
        self._server._send("TEST.CLOCK", "UNFREEZE")

    def _move(self, how: str, value: int) -> datetime:
        return datetime.fromtimestamp(self._server._send("TEST.CLOCK", how, value) / 1000, UTC)


class Fault:
    """An injected fault. It ends with `close`, with its `with` block, or with the next reset."""

    def __init__(self, server: MiniRedis, id: int) -> None:
        self._server = server
        self._id = id

    @property
    def hits(self) -> int:
        """How often it has fired. A test that reads this may also expect 0."""
        return int(self._server._send("TEST.FAULT", "HITS", self._id))

    def close(self) -> None:
        self._server._send("TEST.FAULT", "DEL", self._id)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


@dataclass(frozen=True)
class FaultScope:
    """Selected commands. Each method injects a fault into them."""

    _server: MiniRedis
    _words: tuple[Any, ...]

    def inject(self, *action: str | int) -> Fault:
        """Any action of TEST.FAULT ADD, such as "LOADING", or "CUTREPLY", 3."""
        self._server.faults._without_effect.discard(self._words)
        return Fault(self._server, self._server._send("TEST.FAULT", "ADD", *self._words, *action))

    def error(self, message: str) -> Fault:
        """Replies with this error, and does not run the command."""
        return self.inject("ERROR", message)

    def delay(self, time: float | timedelta) -> Fault:
        """Runs the command later, on the server's clock."""
        return self.inject("DELAY", millis(time))

    def drop_reply(self) -> Fault:
        """Runs the command, and never replies."""
        return self.inject("DROPREPLY")

    def cut_before(self) -> Fault:
        """Closes the connection, and does not run the command."""
        return self.inject("CUTBEFORE")

    def cut_after(self) -> Fault:
        """Runs the command, and closes the connection in place of the reply."""
        return self.inject("CUTAFTER")


class Faults:
    """Injects faults: `faults.on("SET", key="cart:*", times=1).error("ERR broken")`."""

    def __init__(self, server: MiniRedis) -> None:
        self._server = server
        self._without_effect: set[tuple[Any, ...]] = set()

    def on(
        self,
        *commands: str,
        key: str | None = None,
        client: str | None = None,
        user: str | None = None,
        times: int | None = None,
        after: int | None = None,
        probability: float | None = None,
        seed: int | None = None,
        optional: bool = False,
    ) -> FaultScope:
        """Selects commands by name, or all by "*". `key` and `client` are glob patterns."""
        conditions = dict(
            KEY=key,
            CLIENT=client,
            USER=user,
            TIMES=times,
            AFTER=after,
            PROBABILITY=probability,
            SEED=seed,
        )
        words = [word for pair in conditions.items() if pair[1] is not None for word in pair]
        if optional:
            words.append("OPTIONAL")
        selection = (",".join(commands), *words)
        if not optional:
            self._without_effect.add(selection)
        return FaultScope(self._server, selection)

    def cut_connections(self, client: str = "*") -> int:
        """Closes the connections of clients with such a name, and returns their number."""
        return int(self._server._send("TEST.FAULT", "CUT", "CLIENT", client))

    def check(self) -> None:
        """Raises AssertionError if no client met a fault or outage since the last check or reset."""
        __tracebackhide__ = True
        idle, self._without_effect = self._without_effect, set()
        self._server._send("TEST.FAULT", "ASSERTFIRED")
        if idle:
            raise AssertionError(
                f"The selection '{' '.join(map(str, idle.pop()))}' set no fault. End the same chain"
                " of calls with an effect, such as error(...)."
            )


@dataclass(frozen=True)
class JournalEntry:
    """A command that a client has sent. Its reply is one line, or None so far."""

    command: str
    arguments: list[str]
    reply: str | None
    client_name: str
    database: int


class Journal:
    """The commands since the last reset. A pattern is the beginning of one, in glob words."""

    def __init__(self, server: MiniRedis, scope: tuple[str, ...]) -> None:
        self._server = server
        self._scope = scope

    def client(self, name: str) -> "Journal":
        """The commands of the clients whose name matches a glob."""
        return Journal(self._server, (*self._scope, "CLIENT", name))

    def key(self, pattern: str) -> "Journal":
        """The commands with a key, in any position, that matches a glob."""
        return Journal(self._server, (*self._scope, "KEY", pattern))

    def entries(self, pattern: str | None = None) -> list[JournalEntry]:
        match = () if pattern is None else ("MATCH", pattern)
        entries = [
            JournalEntry(
                text(entry["command"]),
                [text(argument) for argument in entry["arguments"]],
                None if entry["reply"] is None else text(entry["reply"]),
                text(entry["client-name"]),
                entry["db"],
            )
            for entry in map(
                fields, self._server._send("TEST.JOURNAL", "LIST", *match, *self._scope)
            )
        ]
        if not entries:
            self._show_warnings()
        return entries

    def _show_warnings(self) -> None:
        for warning in self._server._send("TEST.JOURNAL", "WARNINGS", *self._scope):
            warnings.warn(text(warning), stacklevel=3)

    def assert_count(self, count: int, pattern: str) -> None:
        __tracebackhide__ = True
        self._server._send("TEST.JOURNAL", "ASSERTCOUNT", count, pattern, *self._scope)
        if count == 0:
            self._show_warnings()

    def assert_never(self, pattern: str) -> None:
        __tracebackhide__ = True
        self.assert_count(0, pattern)

    def assert_order(self, *patterns: str) -> None:
        """Other commands may come in between."""
        __tracebackhide__ = True
        self._server._send("TEST.JOURNAL", "ASSERTORDER", len(patterns), *patterns, *self._scope)

    def clear(self) -> None:
        self._server._send("TEST.JOURNAL", "CLEAR")
