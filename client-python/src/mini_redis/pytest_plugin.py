"""The fixtures `mini_redis` and `mini_redis_server`, which pytest finds by itself."""

import contextlib
import glob
import os
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pytest
import redis

from .testing import MiniRedis

_SERVER = pytest.StashKey[MiniRedis]()
_PASSED = pytest.StashKey[bool]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("mini_redis_args", "further arguments of mini-redis test-server", type="args")
    parser.addini(
        "mini_redis_env",
        "environment variables to set before the application is imported: REDIS_URL={url}",
        type="linelist",
    )


@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Precedes every conftest.py, and the hook in which pytest-django imports the settings."""
    options = early_config.known_args_namespace
    if not options.help and not options.version:
        _set_environment(early_config)


def pytest_configure(config: pytest.Config) -> None:
    if not config.option.help and _SERVER not in config.stash:  # a conftest.py has loaded us
        _set_environment(config)
    config.pluginmanager.register(_Run())


def _set_environment(config: pytest.Config) -> None:
    environment = pytest.MonkeyPatch()
    config.add_cleanup(environment.undo)
    for line in config.getini("mini_redis_env"):
        try:
            name, template = line.split("=", 1)
            server = _server_of(config)
            value = template.strip().format(url=server.url, host=server.host, port=server.port)
        except (FileNotFoundError, RuntimeError) as error:
            raise pytest.UsageError(str(error)) from None
        except (LookupError, ValueError):
            raise pytest.UsageError(
                f"mini_redis_env takes NAME=value with {{url}}, {{host}} or {{port}}, was {line}"
            ) from None
        environment.setenv(name.strip(), value)


def _server_of(config: pytest.Config) -> MiniRedis:
    if _SERVER not in config.stash:
        config.stash[_SERVER] = MiniRedis(*config.getini("mini_redis_args"))
        config.add_cleanup(config.stash[_SERVER].close)
    return config.stash[_SERVER]


@pytest.fixture(scope="session")
def mini_redis_server(pytestconfig: pytest.Config) -> MiniRedis:
    """The server of this test run, without a reset: for fixtures with a wider scope."""
    try:
        return _server_of(pytestconfig)
    except (FileNotFoundError, RuntimeError) as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None


@pytest.fixture
def mini_redis(mini_redis_server: MiniRedis, request: pytest.FixtureRequest) -> Iterator[MiniRedis]:
    """An empty server with real time. A fault or an outage that no client meets fails the test."""
    __tracebackhide__ = True
    with contextlib.suppress(redis.RedisError):  # the reset would end a wider fixture's faults
        mini_redis_server.faults.check()
    mini_redis_server.reset()
    request.node.stash[_SERVER] = mini_redis_server
    yield mini_redis_server
    try:
        with contextlib.suppress(redis.RedisError):  # the test may have shut the server down
            mini_redis_server._send("TEST.FAULT", "CLEAR")  # for the fixtures that end later
            mini_redis_server._send("TEST.OUTAGE", "STOP")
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


class _Run:
    """Fails a complete run that has passed although no client has connected to any of its servers.

    Each worker of pytest-xdist has a server, and sends its findings to the controller.
    """

    def __init__(self) -> None:
        self.findings: dict[str, Any] = {}  # only what is true, so that they merge by update

    def pytest_deselected(self, items: list[pytest.Item]) -> None:
        if items:
            self.findings["selected"] = True

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when == "call" and report.passed:
            self.findings["passed"] = True

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        self.findings.update(getattr(node, "workeroutput", {}).get("mini_redis", {}))

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        config = session.config
        if _SERVER in config.stash:
            try:
                with contextlib.suppress(redis.RedisError):  # a client has shut it down
                    config.stash[_SERVER].assert_used()
                self.findings["used"] = True
            except AssertionError as error:
                self.findings["unused"] = str(error)
        if hasattr(config, "workeroutput"):
            config.workeroutput["mini_redis"] = self.findings
        elif (
            session.exitstatus == pytest.ExitCode.OK
            and self.findings.keys() == {"passed", "unused"}
            and _has_all_files(config)
        ):
            session.exitstatus = pytest.ExitCode.TESTS_FAILED
            _report_error(
                config,
                f"{self.findings['unused']}\nIn pytest.ini, 'mini_redis_env = REDIS_URL={{url}}'"
                " hands over the address in time, and 'mini_redis_args = --allow-unused yes' is"
                " the setting.",
            )


def _report_error(config: pytest.Config, message: str) -> None:
    """Shows it as an error, so that the last line of the run does not say that all has passed."""
    terminal = config.pluginmanager.get_plugin("terminalreporter")
    if terminal is not None:
        name = "mini_redis_server"
        report = pytest.TestReport(name, (name, None, name), {}, "failed", message, "teardown")
        terminal.stats.setdefault("error", []).append(report)


def _has_all_files(config: pytest.Config) -> bool:
    """Whether the command line leaves out none of the project's files with tests."""
    if any(config.getoption(name, None) for name in ("ignore", "ignore_glob", "lf")):
        return False
    given = [(config.invocation_params.dir / argument).resolve() for argument in config.args]
    project = config.rootpath.resolve()
    patterns = config.getini("testpaths")
    roots = [path for pattern in patterns for path in glob.glob(str(project / pattern))]
    return all(
        any(file.is_relative_to(path) for path in given)
        for root in roots or [str(project)]
        for file in _test_files(config, Path(root).resolve())
    )


def _test_files(config: pytest.Config, root: Path) -> Iterator[Path]:
    if root.is_file():
        yield root
    for directory, children, files in os.walk(root):
        is_environment = "pyvenv.cfg" in files or "conda-meta" in children
        here = Path(directory)
        if here != root and (
            is_environment or any(map(here.match, config.getini("norecursedirs")))
        ):
            children.clear()
            continue
        for file in map(here.joinpath, files):
            if any(map(file.match, config.getini("python_files"))):
                yield file
