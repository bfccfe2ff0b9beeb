"""The states that a server returns to under pytest: one for the run, and one for each fixture."""

import contextlib
import itertools
from collections.abc import Callable
from dataclasses import dataclass, field

import redis

from .testing import MiniRedis

_WIDEST_FIRST = ["session", "package", "module", "class", "function"]


@dataclass(eq=False)
class Layer:
    """What the imports, or a fixture with a wider scope than a function, have set up."""

    name: str
    scope: str
    has_changes: bool = False
    snapshot: str | None = None  # includes the layers below; None if it adds nothing to them
    clients: list[redis.Redis] = field(default_factory=list)
    tear_down: Callable[[], None] = lambda: None


class Scopes:
    """A stack of layers, in the order of their setup. Tests and fixtures start on the top one.

    Snapshots cannot be subtracted. So a fixture cannot keep its changes if it makes them on top of
    those of a narrower scope, which ends earlier. And one that makes way for its next parameter
    takes along those that have made changes on top of its own; pytest sets them up again.
    """

    def __init__(self, server: MiniRedis) -> None:
        self.server = server
        self._layers: list[Layer] = []
        self._numbers = itertools.count()
        self._process = server._process
        self._changes_at_reset = self.changes()
        self._has_leftovers = True
        self._is_in_test = False

    def changes(self) -> int | None:
        """The server's counter; None if a test has shut it down."""
        with contextlib.suppress(redis.RedisError):
            return int(self.server._send("TEST.CHANGES"))
        return None

    def begin_test(self) -> None:
        __tracebackhide__ = True
        if not self._is_in_test:
            with contextlib.suppress(redis.RedisError):  # the reset ends a wider fixture's faults
                self.server.faults.check()
            self._reset()
            self._is_in_test = self._has_leftovers = True

    def end_test(self) -> None:
        """Raises AssertionError if a fault never fired."""
        __tracebackhide__ = True
        self._is_in_test, self._has_leftovers = False, True
        with contextlib.suppress(redis.RedisError):
            self.server._send("TEST.FAULT", "CLEAR")
            self.server._send("TEST.OUTAGE", "STOP")
            self.server.faults.check()

    def remove_leftovers(self) -> None:
        """Precedes the setup and the teardown of a fixture."""
        if self._has_leftovers and not self._is_in_test:
            self._reset()

    def mark(self) -> tuple[int | None, int]:
        """The numbers of changes and of clients before the setup of a fixture."""
        return self.changes(), len(self.server._clients)

    def push(self, layer: Layer, mark: tuple[int | None, int] | None) -> str | None:
        """Adds a fixture after its setup. If its changes cannot last, returns whose are below.

        A fixture that has started the server has no mark.
        """
        changes_before, clients_before = mark or (self._changes_at_reset, 0)
        if changes_before is None:
            return None
        layer.has_changes = self.changes() != changes_before
        layer.clients = self.server._clients[clients_before:]
        del self.server._clients[clients_before:]
        narrower = _WIDEST_FIRST[_WIDEST_FIRST.index(layer.scope) + 1 :]
        below = [each.name for each in self._layers if each.has_changes and each.scope in narrower]
        if self._is_in_test and changes_before != self._changes_at_reset:
            below.append("the test")
        self._layers.append(layer)
        if layer.has_changes and below:
            layer.has_changes, self._has_leftovers = False, True
            return below[0]
        if layer.has_changes or not self._is_in_test:  # a snapshot also has the blocked listeners
            self._save(layer)
            self._changes_at_reset = self.changes()
        return None

    def built_on(self, layer: Layer) -> list[Layer]:
        """The fixtures that have made changes on top of those of one, the latest first."""
        if not layer.has_changes or layer not in self._layers:
            return []
        return [each for each in self._layers[: self._layers.index(layer) : -1] if each.has_changes]

    def pop(self, layer: Layer) -> None:
        """Removes a fixture after its teardown."""
        self._has_leftovers = True
        for client in layer.clients:
            client.connection_pool.disconnect()
        if layer not in self._layers:  # its setup has failed
            return
        above = self._layers[self._layers.index(layer) + 1 :]
        self._layers.remove(layer)
        self._discard(layer)
        if layer.has_changes:
            for each in above:
                self._discard(each)

    def _reset(self) -> None:
        server = self.server
        if not self._layers:
            have_written = self.changes() != self._changes_at_reset
            self._layers.append(Layer("the imports", "session", have_written))
            self._save(self._layers[0])
        snapshot = next(each.snapshot for each in reversed(self._layers) if each.snapshot)
        with contextlib.suppress(redis.RedisError):  # then the reset replaces the server, or raises
            server._send("TEST.SNAPSHOT", "BASELINE", snapshot)
        server._baseline = any(each.has_changes for each in self._layers)
        server._baseline_clients = 0
        server.reset()
        if self._process is not server._process:
            self._process = server._process
            for layer in self._layers:
                self._save(layer)
        self._changes_at_reset = self.changes()
        self._has_leftovers = False

    def _save(self, layer: Layer) -> None:
        name = layer.snapshot or f"pytest-{next(self._numbers)}"
        self.server._send("TEST.SNAPSHOT", "SAVE", name)
        layer.snapshot = name

    def _discard(self, layer: Layer) -> None:
        if layer.snapshot:
            with contextlib.suppress(redis.RedisError):
                self.server._send("TEST.SNAPSHOT", "DEL", layer.snapshot)
            layer.snapshot = None
