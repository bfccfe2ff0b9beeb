"""The fixtures `mini_redis` and `mini_redis_server`, which pytest finds by itself."""

import contextlib
from collections.abc import Generator, Iterator
from typing import Any

import pytest
import redis

from .testing import MiniRedis

_SERVER = pytest.StashKey[MiniRedis]()
_PASSED = pytest.StashKey[bool]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("mini_redis_args", "further arguments of mini-redis test-server", type="args")


@pytest.fixture(scope="session")
def mini_redis_server(pytestconfig: pytest.Config) -> Iterator[MiniRedis]:
    """The server of this test run, without a reset: for fixtures with a wider scope."""
    try:
        server = MiniRedis(*pytestconfig.getini("mini_redis_args"))
    except (FileNotFoundError, RuntimeError) as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None
    with server:
        yield server


@pytest.fixture
def mini_redis(mini_redis_server: MiniRedis, request: pytest.FixtureRequest) -> Iterator[MiniRedis]:
    """An empty server with real time. A fault that never fires fails the test."""
    __tracebackhide__ = True
    with contextlib.suppress(redis.RedisError):  # the reset would end a wider fixture's faults
        mini_redis_server.faults.check()
    mini_redis_server.reset()
    request.node.stash[_SERVER] = mini_redis_server
    yield mini_redis_server
    try:
        with contextlib.suppress(redis.RedisError):  # the test may have shut the server down
            mini_redis_server._send("TEST.FAULT", "CLEAR")  # for the fixtures that end later
            mini_redis_server.faults.check()
    except AssertionError:
        if request.node.stash.get(_PASSED, False):
            raise


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.when == "call":
        item.stash[_PASSED] = report.passed
    if report.failed and _SERVER in item.stash:
        with contextlib.suppress(redis.RedisError):
            report.sections.append(("Mini-Redis after the failure", item.stash[_SERVER].report()))
