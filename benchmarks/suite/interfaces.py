"""The time that each interface adds: the Java and Python clients, Spring, `execute`, and the console.

Each row is measured on a small and a ten times larger input. An interface and its baseline take turns in one process:

java      the queue client, beside Lettuce with the same commands. Its bare worker gets a batch and acknowledges it.
python    the blocking and the asyncio client, beside redis-py with the same commands.
spring    QueueTemplate and @QueueListener, beside the Java client with the same JSON payloads and concurrency.
embedded  `execute`, beside a socket to the same server. Both parse the reply.

CPU times are those of the calling process without JIT compilation; for `embedded` that includes the server.

console   the requests of each page, and the counts and changes of bulk actions, without a browser. Half of the jobs
          are ready, and half are dead with an error. CPU times are the server's.
"""
import argparse
import contextlib
import itertools
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from harness import OURS, REDIS, ROOT, Failure, conditions
from harness.builds import (
    benchmarks_jar,
    builds,
    java,
    jdk_tool,
    output,
    programs,
    starter_class_path,
)
from harness.console import Console, found
from harness.figures import Figures, number, ratio, table
from harness.load import Driver
from harness.resp import command
from harness.servers import Server, free_port

OPTIONS = {
    "only": ("java,python,spring,embedded,console", "java,python,spring,embedded,console", "the interfaces"),
    "size": (100, 100, "bytes of a small payload; a small batch has as many jobs, and a small worker a tenth"),
    "calls": (2000, 20, "calls of a round; Python gets a quarter"),
    "keys": (1_000_000, 2000, "keys and jobs of the console's larger input"),
    "rounds": (5, 1, "rounds"),
    "large-rounds": (1, 1, "those of them in which the console also gets its larger input; each takes a minute"),
    "warm-up": (5, 0, "ignored rounds before them, for a JVM"),
    "python": ("python3", "python3", "a Python 3.11 or newer that has redis-py"),
}
BASELINE, CPU, ELAPSED = "baseline", ", µs of CPU", ", µs"
BATCH = 1000


class Case(NamedTuple):
    """A row. Its program runs the operation for `units` jobs or calls, `width` at a time."""

    title: str
    operation: str
    units: int
    size: int
    width: int = 1


def queue_cases(options: argparse.Namespace, calls: int, operations: str) -> Iterator[Case]:
    for operation, size in itertools.product(operations.split(), (options.size, 10 * options.size)):
        name, width = operation.replace("-", " "), max(1, size // 10)
        if operation.endswith("all"):
            yield Case(f"{name}, batches of {size:,}, per job", operation, size * max(1, 20 * calls // size), options.size, size)
        elif operation == "worker":
            yield Case(f"worker, {width:,} at once, per job", operation, width * max(1, 5 * calls // width), options.size, width)
        else:
            yield Case(f"{name.replace('get', 'get and done')}, {size:,} bytes", operation, calls, size)


def java_program(build: Path, main: str, *arguments: object) -> Any:
    """Our measuring program on the libraries of a build."""
    jar = benchmarks_jar()
    if not (build / jar.relative_to(ROOT)).exists():
        raise Failure(f"{build} has no benchmarks.jar: run bin/build benchmarks there")
    return java(main, *arguments, class_path=[jar.with_name("classes"), build / jar.relative_to(ROOT)])


def java_client(options: argparse.Namespace, build: Path, port: int) -> tuple[Any, Iterator[Case]]:
    return java_program(build, "ClientCalls", port), queue_cases(options, options.calls, "put put-all get worker")


def python_client(options: argparse.Namespace, build: Path, port: int) -> tuple[Any, Iterator[Case]]:
    versions = "import platform, redis; print('redis-py', redis.__version__, 'on Python', platform.python_version())"
    conditions.ran(" ".join(output([options.python, "-c", versions])[0]))
    program = ["env", f"PYTHONPATH={build}/client-python/src", options.python, ROOT / "benchmarks/peers/python_calls.py", port]
    return program, queue_cases(options, options.calls // 4, "blocking-put blocking-put-all put put-all get worker")


def spring(options: argparse.Namespace, build: Path, port: int) -> tuple[Any, Iterator[Case]]:
    program = [jdk_tool("java"), "--enable-native-access=ALL-UNNAMED", "-Dslf4j.internal.verbosity=ERROR", "-cp", starter_class_path(build),
               ROOT / "benchmarks/peers/shop/SpringCalls.java", "--spring.main.banner-mode=off", "--logging.level.root=error",
               "--mini-redis.queue.outbox.enabled=false", "--spring.data.redis.host=127.0.0.1", f"--spring.data.redis.port={port}"]
    listeners = (Case(f"listener, {size:,} bytes, per job", "worker", 10 * options.calls, size) for size in (options.size, 10 * options.size))
    return program, itertools.chain(queue_cases(options, options.calls, "put"), listeners)


def embedded(options: argparse.Namespace, build: Path, _: int) -> tuple[Any, Iterator[Case]]:
    sizes = options.size, 10 * options.size
    strings = (Case(f"{name}, {size:,} bytes", name, 2 * options.calls, size) for name in ("SET", "GET") for size in sizes)
    lists = (Case(f"LRANGE, {size:,} elements", "LRANGE", options.calls, 10, size) for size in sizes)
    return java_program(build, "ExecuteCalls"), itertools.chain(strings, lists)


CALLERS = {"java": java_client, "python": python_client, "spring": spring, "embedded": embedded}


def fill(server: Server, queue: str, jobs: int, size: int) -> None:
    payload = b'{"text":"%s"}' % (b"x" * size)
    counts = (min(BATCH, jobs - start) for start in range(0, jobs, BATCH))
    server.client.load(command("Q.MPUT", queue, "VALUES", count, *[payload] * count) for count in counts)


def take_turn(server: Server, driver: Driver, side: str, case: Case) -> tuple[float, float]:
    """Returns the CPU seconds and the elapsed seconds. Each side consumes from the queue of its name."""
    consumes = case.operation in ("get", "worker")
    if consumes:
        server.client.call("Q.CREATE", side, "NX")
        server.client.call("Q.PAUSE", side)  # a listener is already waiting
        fill(server, side, case.units, case.size)
    cpu = driver.warm_cpu()
    if consumes:
        server.client.call("Q.RESUME", side)
    _, seconds = driver.round(side, case.operation, side if consumes else "puts", case.units, case.size, case.width)
    cpu = driver.warm_cpu() - cpu
    server.client.call("DEL", "puts")
    return cpu, seconds


def measure_caller(options: argparse.Namespace, figures: Figures, interface: str) -> None:
    with contextlib.ExitStack() as stack:
        turns = []
        for name, build in builds(options).items():
            server = stack.enter_context(Server(name, programs(options, without=[REDIS])[name]))
            program, cases = CALLERS[interface](options, build, server.port)
            driver = stack.enter_context(Driver(program))
            turns += [(name, server, driver, "ours")] + [(BASELINE, server, driver, "bare")] * (name == OURS)
        warm_up = min(options.warm_up, 1) if interface == "python" else options.warm_up
        for round_number, case, (column, *turn) in itertools.product(range(-warm_up, options.rounds), cases, turns):
            for unit, seconds in zip((CPU, ELAPSED), take_turn(turn[0], turn[1], turn[2], case)):
                if round_number >= 0:
                    figures.add(f"{interface}: {case.title}{unit}", column, seconds * 1e6 / case.units)


def fill_for_console(server: Server, count: int) -> None:
    server.client.call("FLUSHALL")
    server.client.load(command("SET", f"user:{key % 1000}:{key}", "x" * 32) for key in range(count))
    server.client.call("Q.CREATE", "jobs")
    fill(server, "jobs", count, 20)
    for start in range(0, count // 2, BATCH):
        jobs = server.client.call("Q.GET", "jobs", "COUNT", min(BATCH, count // 2 - start))
        server.client.load(command("Q.FAIL", "jobs", job[1], "ERROR", f"java.io.IOException: order {job[1]:0>8} has failed", "DEAD")
                           for job in jobs)


def console_round(console: Console, timed: Callable[[str], contextlib.AbstractContextManager[None]]) -> None:
    pages: dict[str, list[tuple[str, dict[str, Any]]]] = {
        "overview": [("health", {}), ("databases", {}), ("overview", {}), ("clients", {"order": "tot-mem"}), ("slow-log", {})],
        "tree of keys": [("keys", {"prefix": ""})],
        "branch of 1,000 branches": [("keys", {"prefix": "user:"})],
        "search for a key": [("keys", {"pattern": "*:1234*", "flat": True})],
        "queues, and a page of ready jobs": [("queues", {}), ("run", {"commands": [["Q.INFO", "jobs"], ["Q.PEEK", "jobs", 0, 50]]})],
        "dead jobs by error": [("jobs", {"key": "jobs", "state": "dead", "size": 50})],
        "search for a job": [("jobs", {"key": "jobs", "state": "ready", "pattern": "*1234*", "size": 50})],
        "effects of purging dead letters": [("purge-effects", {"key": "jobs"})],
    }
    for page, requests in pages.items():
        with timed(page):
            for name, parameters in requests:
                console.post(name, **parameters)
    with timed("count the keys"):
        names = console.post("key-names", prefix="user:")
    keys = sorted(set(found(names, "names")))
    with timed("delete them"):
        console.change_all("delete-keys", "names", keys)
    with timed("count the jobs"):
        names = console.post("job-names", key="jobs")
    jobs = [[id, digest] for *_, id, digest in sorted({(*job[2:], *job[:2]) for job in found(names, "jobs")})]
    with timed("cancel them"):
        console.change_all("change-jobs", "jobs", jobs, key="jobs", action="cancel")


def measure_console(options: argparse.Namespace, figures: Figures) -> None:
    @contextlib.contextmanager
    def timed(page: str) -> Iterator[None]:
        cpu, start = server.warm_cpu(), time.perf_counter()
        yield
        for unit, seconds in (ELAPSED, time.perf_counter() - start), (CPU, server.warm_cpu() - cpu):
            if round_number >= 0:
                figures.add(f"console: {page}, {count:,}{unit.replace('µs', 'ms')}", server.name, seconds * 1e3)

    with contextlib.ExitStack() as stack:
        turns = []
        for name, program in programs(options, without=[REDIS]).items():
            port = free_port()
            turns.append((stack.enter_context(Server(name, program, "--console-port", port)), port))
        for round_number in range(-min(options.warm_up, 1), options.rounds):
            counts = [options.keys // 10] + [options.keys] * (round_number >= max(0, options.rounds - options.large_rounds))
            for count, (server, port) in itertools.product(counts, turns):
                fill_for_console(server, count)
                with contextlib.closing(Console(port)) as console:
                    console_round(console, timed)


def measure(options: argparse.Namespace, figures: Figures) -> None:
    interfaces = options.only.split(",")
    if unknown := set(interfaces) - {*CALLERS, "console"}:
        raise Failure(f"there is no interface '{min(unknown)}': choose from {OPTIONS['only'][0]}")
    for interface in interfaces:
        if interface == "console":
            measure_console(options, figures)
        else:
            measure_caller(options, figures, interface)


def tables(figures: Figures) -> str:
    def of_caller(row: str) -> list[str]:
        cells = [row]
        for unit in CPU, ELAPSED:
            ours, baseline = (figures.median(row + unit, column) for column in (OURS, BASELINE))
            cells += [number(ours), number(baseline), ratio(ours, baseline)]
        return cells

    callers = [of_caller(row.removesuffix(CPU)) for row in figures.samples if row.endswith(CPU)]
    pages = sorted((row.removesuffix(", ms") for row in figures.samples if row.endswith(", ms")), key=lambda row: row.rpartition(", ")[0])
    console = [[page, figures.cell(f"{page}, ms of CPU", OURS), figures.cell(f"{page}, ms", OURS)] for page in pages]
    parts = (["µs", "CPU", "baseline", "ratio", "elapsed", "baseline", "ratio"], callers), (["ms", "CPU", "elapsed"], console)
    return "\n\n".join(table(head, rows) for head, rows in parts if rows)
