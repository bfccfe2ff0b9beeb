"""The fixtures `mini_redis` and `mini_redis_server`, which pytest finds by itself."""

import contextlib
import glob
import os
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pytest
import redis

from ._errors import DOCS_URL
from ._scopes import Layer, Scopes
from .testing import MiniRedis

_SCOPES = pytest.StashKey[Scopes]()
_LOST = pytest.StashKey[dict[str, str]]()  # the error of each fixture whose changes cannot last
_PARAMETERS = pytest.StashKey[dict[Layer, tuple[Any, object]]]()  # each with its FixtureDef
_IS_IN_TEST = pytest.StashKey[bool]()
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
    if not config.option.help and _SCOPES not in config.stash:  # a conftest.py has loaded us
        _set_environment(config)
    config.stash[_LOST] = {}
    config.stash[_PARAMETERS] = {}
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
    if _SCOPES not in config.stash:
        server = MiniRedis(*config.getini("mini_redis_args"))
        config.add_cleanup(server.close)
        config.stash[_SCOPES] = Scopes(server)
    return config.stash[_SCOPES].server


@pytest.fixture(scope="session")
def mini_redis_server(pytestconfig: pytest.Config) -> MiniRedis:
    """The server, for fixtures with a wider scope. What they set up lasts as long as they do."""
    try:
        server = _server_of(pytestconfig)
    except (FileNotFoundError, RuntimeError) as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None
    scopes = pytestconfig.stash[_SCOPES]
    if pytestconfig.stash.get(_IS_IN_TEST, False):  # by getfixturevalue
        scopes.begin_test()
    scopes.remove_leftovers()
    return server


@pytest.fixture
def mini_redis(mini_redis_server: MiniRedis) -> MiniRedis:
    """The server, with real time, no faults, and only the data of imports and wider fixtures."""
    return mini_redis_server


@pytest.fixture(autouse=True)
def _mini_redis_test(request: pytest.FixtureRequest) -> Iterator[None]:
    """Once a server runs, any test may reach it through the application, without our fixtures."""
    __tracebackhide__ = True
    stash = request.config.stash
    _refuse_lost_fixtures(request)
    if _SCOPES in stash:
        stash[_SCOPES].begin_test()
    stash[_IS_IN_TEST] = True
    yield
    stash[_IS_IN_TEST] = False
    try:
        if _SCOPES in stash:
            stash[_SCOPES].end_test()
    except AssertionError:
        if request.node.stash.get(_PASSED, False):
            raise
    _refuse_lost_fixtures(request)  # those of getfixturevalue


def _refuse_lost_fixtures(request: pytest.FixtureRequest) -> None:
    for name, error in request.config.stash[_LOST].items():
        if name in request.fixturenames:
            pytest.fail(error, pytrace=False)


def pytest_runtest_setup(item: Any) -> None:
    """Ends a fixture whose parameter changes, before the test gets one that has to end with it."""
    stash = item.config.stash
    if _SCOPES not in stash or not hasattr(item, "_fixtureinfo"):
        return
    wanted = item.callspec.params if hasattr(item, "callspec") else {}
    for layer, (fixturedef, parameter) in list(stash[_PARAMETERS].items()):
        name = fixturedef.argname
        is_used = fixturedef in item._fixtureinfo.name2fixturedefs.get(name, ())[-1:]
        if is_used and not _is_same(wanted.get(name), parameter):
            layer.tear_down()


def _is_same(one: object, other: object) -> bool:
    """Compares parameters as the cache of pytest does."""
    if pytest.version_tuple >= (8, 3):
        with contextlib.suppress(ValueError, RuntimeError):  # an array has no truth value
            return bool(one == other)
    return one is other


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any, request: Any) -> Generator[None, Any, None]:
    """Gives each fixture with a wider scope its layer. Those that it depends on are set up."""
    if request.scope == "function":
        yield
        return
    name, stash = fixturedef.argname, request.config.stash
    layer = Layer(f"the {request.scope} fixture '{name}'", request.scope)
    layer.tear_down = lambda: fixturedef.finish(request)
    stash[_PARAMETERS][layer] = fixturedef, getattr(request, "param", None)

    def end() -> None:
        stash[_PARAMETERS].pop(layer, None)
        stash[_LOST].pop(name, None)
        if _SCOPES in stash:
            stash[_SCOPES].pop(layer)

    def remove_leftovers() -> None:
        if _SCOPES in stash:
            with contextlib.suppress(RuntimeError):  # each test reports an unusable server
                stash[_SCOPES].remove_leftovers()

    def end_later_fixtures() -> None:
        for later in stash[_SCOPES].built_on(layer):
            later.tear_down()

    remove_leftovers()
    start = stash[_SCOPES].mark() if _SCOPES in stash else None
    request.addfinalizer(end)  # finalizers run in reverse, so ours enclose the fixture's teardown
    outcome = yield
    request.addfinalizer(remove_leftovers)
    if _SCOPES not in stash:
        return
    request.addfinalizer(end_later_fixtures)
    if outcome.excinfo:
        end()
    elif below := stash[_SCOPES].push(layer, start):
        stash[_LOST][name] = (
            f"Mini-Redis cannot keep what {layer.name} has set up: it was first used after"
            f" {below} had changed the server, and those changes end earlier. Add '{name}' to the"
            f" parameters of {below}, or declare it with autouse=True."
            f" See {DOCS_URL}docs/guides/python.md"
        )


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.when == "call":
        item.stash[_PASSED] = report.passed
    if report.failed and _SCOPES in item.config.stash:
        with contextlib.suppress(redis.RedisError):
            text = item.config.stash[_SCOPES].server.report()
            report.sections.append(("Mini-Redis after the failure", text))


class _Run:
    """Fails a complete run that has passed although no client has connected to any of its servers.

    Any other such run gets a warning. Each worker of pytest-xdist has a server, and sends its
    findings to the controller.
    """

    def __init__(self) -> None:
        self.findings: dict[str, Any] = {}  # only what is true, so that they merge by update
        self.warns = False

    def pytest_deselected(self, items: list[pytest.Item]) -> None:
        if items:
            self.findings["partial"] = True

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.skipped:
            self.findings["partial"] = True

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.skipped:
            self.findings["partial"] = True
        if report.skipped or report.when == "call":
            self.findings["ran"] = True

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        self.findings.update(getattr(node, "workeroutput", {}).get("mini_redis", {}))

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        config = session.config
        if _SCOPES in config.stash:
            try:
                with contextlib.suppress(redis.RedisError):  # a client has shut it down
                    config.stash[_SCOPES].server.assert_used()
                self.findings["used"] = True
            except AssertionError as error:
                self.findings["unused"] = str(error)
        if hasattr(config, "workeroutput"):
            config.workeroutput["mini_redis"] = self.findings
        elif (
            session.exitstatus == pytest.ExitCode.OK
            and self.findings.keys() == {"ran", "unused"}
            and _has_all_files(config)
        ):
            session.exitstatus = pytest.ExitCode.TESTS_FAILED
            _report_error(
                config,
                f"{self.findings['unused']}\nIn pytest.ini, 'mini_redis_env = REDIS_URL={{url}}'"
                " hands over the address in time, and 'mini_redis_args = --allow-unused yes' is"
                " the setting.",
            )
        elif self.findings.keys() - {"partial"} == {"ran", "unused"}:
            self.warns = True

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if self.warns:  # no Python warning, which a filter may turn into an error
            terminalreporter.write_line(
                "Mini-Redis warning: no client has connected to a test server in this run. If these"
                " tests should use Redis, check the application's address. See"
                f" {DOCS_URL}docs/reference/testing.md#unused-servers",
                yellow=True,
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
