"""A backlog of ten million jobs of 1 KB in a container of 256 MiB, beside a quorum queue of RabbitMQ.

Each case fills a new server, kills it with SIGKILL and restarts it, rewrites its append-only file, kills and restarts it
again, and drains it. It fails if a job is refused, lost, damaged, delivered twice or out of order. The systems run one
after the other. At the default size, the folder of temporary files (TMPDIR) needs about 45 GB.

  plain        --jobs jobs; the other cases have a fifth of that number
  groups       1,000 job groups, filled in turn; each must keep its order
  priorities   100 random priorities
  delays       random delays of up to a second for each 20,000 jobs; draining begins when all jobs are due.
               A job may be out of order by as much as its put took. If the put is confirmed after
               the due time, the job's place is not checked; a row counts these
  ids          the IDs of the Spring Boot starter, which are UUIDv7

Payloads are random bytes. One producer puts single jobs, with up to 1,000 unconfirmed, and ours have idempotency tokens.
One consumer acknowledges 250 jobs at a time. The rates "with the full backlog" are those of the last tenth of the puts,
and of the first tenth of the deliveries. A restart lasts until the queue reports all of its jobs.

Meanwhile, other connections send a GET, a SET and an EVAL every 10 ms. A stall also counts for the commands that it has
kept from being sent. Each command runs once before it is timed. The latencies "while putting" and "while draining" include
any automatic rewrites and snapshots.

The peak of the disk is that of its whole file system, so other programs must not write there. Warnings in the log of
Mini-Redis are printed as they are found.

Mini-Redis has its shipped defaults, so it syncs once a second; RabbitMQ syncs before it confirms. For the same guarantee,
add --settings='--appendfsync always'. RabbitMQ has no memory limit, and needs rabbitmq-server with Erlang's epmd on the PATH.
It runs only `plain` and `ids`, since a quorum queue of RabbitMQ 4.2 has no groups, delays or strict priorities.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import contextlib
import itertools
import pathlib
import shutil
import sys
import tempfile
import threading
import time
from collections.abc import Iterator

from harness import OURS, REDIS, ROOT, Failure, rabbitmq
from harness.builds import (
    benchmarks_jar,
    builds,
    java,
    jdk_tool,
    peer_class_path,
    programs,
)
from harness.catalogue import chosen
from harness.figures import Figures, percentile
from harness.load import Driver
from harness.resp import Connection
from harness.servers import Server, limited, until
from suite.first_try import ShippedServer

CASES, RABBITMQ_CASES = ("plain", "groups", "priorities", "delays", "ids"), ("plain", "ids")
RABBITMQ = "RabbitMQ"
SYSTEMS = (OURS, RABBITMQ)
OPTIONS = {
    "jobs": (10_000_000, 5000, "jobs of the plain case"),
    "cases": (",".join(CASES), ",".join(CASES), "the cases to measure"),
    "systems": (",".join(SYSTEMS), ",".join(SYSTEMS), "the systems to measure"),
    "limit": (256, 0, "MiB of memory for Mini-Redis, as in a container; needs root, unless it is 0"),
}
USES_DISK = True
MIB, MIN_JOBS, PATIENCE_SECONDS = 1 << 20, 50, 3600
PROBE_MILLIS, PROBE_KEYS = 10, 100
PROBES = {"GET": ("GET", "{}"), "SET": ("SET", "{}", "value"), "EVAL": ("EVAL", "return redis.call('GET', KEYS[1])", "1", "{}")}


def probe(port: int, words: tuple[str, ...], stop: threading.Event) -> list[float]:
    """Repeats a command until `stop` is set, and returns the milliseconds. Corrects for coordinated omission, as HdrHistogram does."""
    times: list[float] = []
    with Connection(port, PATIENCE_SECONDS) as connection:
        for number in itertools.count():
            begin = time.perf_counter()
            connection.call(*(word.format(f"key:{number % PROBE_KEYS}") for word in words))
            millis = (time.perf_counter() - begin) * 1000
            times += (millis - omitted * PROBE_MILLIS for omitted in range(max(1, int(millis / PROBE_MILLIS))))
            if stop.wait(max(0, PROBE_MILLIS - millis) / 1000):
                break
    return times


def peak_disk_growth(stop: threading.Event) -> int:
    """The most bytes by which the file system of temporary files has grown until `stop` is set, including unlinked files."""
    folder = tempfile.gettempdir()
    before = peak = shutil.disk_usage(folder).used
    while not stop.wait(0.2):
        peak = max(peak, shutil.disk_usage(folder).used)
    return peak - before


class Run:
    """One case on one system."""

    def __init__(self, figures: Figures, case: str, name: str, server: Server | rabbitmq.RabbitMQ, driver: Driver):
        self.figures, self.case, self.name, self.server, self.driver = figures, case, name, server, driver
        self.peak = 0

    def add(self, row: str, sample: float) -> None:
        self.figures.add(f"{self.case}: {row}", self.name, sample)
        print(f"{self.name}, {self.case}: {row}: {sample:,.1f}", file=sys.stderr)  # a run takes long, and may fail late

    def measure(self, jobs: int) -> None:
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            growth = thread.submit(peak_disk_growth, stop)
            try:
                self.run_phases(jobs)
            finally:
                stop.set()
        self.before_kill()
        self.add("peak resident, MiB", self.peak / MIB)
        self.add("peak disk, MiB", growth.result() / MIB)

    def run_phases(self, jobs: int) -> None:
        self.waiting_jobs()  # awaits the start of the load generator, which creates the queue
        self.fill(jobs)
        if self.name == RABBITMQ:
            time.sleep(2)  # killed right after it has created a quorum queue, it may restart with an empty one
        self.restart("restart after `kill -9`, s", jobs)
        if isinstance(self.server, Server):
            with self.latencies("during a rewrite"):
                self.add("rewrite, s", rewrite(self.server))
            self.restart("restart after a rewrite and `kill -9`, s", jobs)
        self.drain(jobs)

    def before_kill(self) -> None:
        """Keeps what ends with the process: its peak of resident memory, and its warnings."""
        self.peak = max(self.peak, self.server.resident("VmHWM"))
        if isinstance(self.server, Server):
            for line in self.server.log.read_text().splitlines():
                if " # " in line:
                    print(f"{self.name}, {self.case}: {line}", file=sys.stderr)

    def fill(self, jobs: int) -> None:
        tenth = jobs // 10
        with self.latencies("while putting"):
            first = self.driver.round("put", tenth)[1]
            self.add("resident with a tenth of the jobs, MiB", self.server.resident() / MIB)
            middle = self.driver.round("put", jobs - 2 * tenth)[1]
            last = self.driver.round("put", tenth)[1]
            self.add("resident with all jobs, MiB", self.server.resident() / MIB)
            self.add("puts/s", jobs / (first + middle + last))
            self.add("puts/s with the full backlog", tenth / last)
        if isinstance(self.server, Server):
            self.add("jobs on disk", int(self.server.info("queue_disk_jobs")))
        if late := self.driver.round("late")[0]:
            self.add("puts confirmed after their due time", late)

    def restart(self, row: str, jobs: int) -> None:
        self.before_kill()
        begin = time.perf_counter()
        self.server.restart()
        if self.name == RABBITMQ:  # it may accept connections while a queue recovers
            until(f"RabbitMQ to report {jobs:,} messages", lambda: self.waiting_jobs() == jobs, 60 + jobs / 3000, pause=0.2)
        elif (found := self.waiting_jobs()) != jobs:
            raise Failure(f"{found:,} of {jobs:,} jobs are left after a restart")
        self.add(row, time.perf_counter() - begin)

    def drain(self, jobs: int) -> None:
        self.driver.round("await-due")
        with self.latencies("while draining"):
            seconds = self.driver.round("drain", jobs)[1]
            first_tenth = self.driver.round("first-tenth")[0] / 1e6
            self.add("drained jobs/s", jobs / seconds)
            self.add("drained jobs/s with the full backlog", jobs // 10 / first_tenth)
        if left := self.waiting_jobs():
            raise Failure(f"{left:,} jobs are left after all were delivered")

    def waiting_jobs(self) -> int:
        return int(self.driver.round("count")[0])

    @contextlib.contextmanager
    def latencies(self, phase: str) -> Iterator[None]:
        """Measures the other clients of Mini-Redis for the duration of the block."""
        probes, stop = {} if self.name == RABBITMQ else PROBES, threading.Event()
        if isinstance(self.server, Server):
            for words in probes.values():  # the first script of a JVM loads the classes of Lua
                self.server.client.call(*words)
        with concurrent.futures.ThreadPoolExecutor(len(PROBES)) as threads:
            results = {name: threads.submit(probe, self.server.port, words, stop) for name, words in probes.items()}
            try:
                yield
            finally:
                stop.set()
        for name, times in results.items():
            self.add(f"`{name}` {phase}, p99 ms", percentile(times.result(), 99))
            self.add(f"`{name}` {phase}, max ms", max(times.result()))


def rewrite(server: Server) -> float:
    """Rewrites the append-only file after any rewrite or snapshot that is under way, and returns the seconds."""
    def is_idle() -> bool:
        info = server.client.call("INFO", "persistence")
        return all(f"{field}:0" in info for field in ("aof_rewrite_in_progress", "aof_rewrite_scheduled", "rdb_bgsave_in_progress"))

    until("a rewrite to start", lambda: is_idle() and server.client.call("BGREWRITEAOF"), PATIENCE_SECONDS)
    begin = time.perf_counter()
    until("the rewrite", is_idle, PATIENCE_SECONDS)
    if server.info("aof_last_bgrewrite_status") != "ok":
        raise Failure("the rewrite has failed")
    return time.perf_counter() - begin


@contextlib.contextmanager
def started(options: argparse.Namespace, name: str) -> Iterator[tuple[Server | rabbitmq.RabbitMQ, list[object]]]:
    """Yields a new server, and the command of its load generator."""
    if name == RABBITMQ:
        with rabbitmq.rabbitmq(PATIENCE_SECONDS) as broker:
            yield broker, [jdk_tool("java"), "-Dslf4j.internal.verbosity=ERROR", "-cp", f"{peer_class_path('rabbitmq')}:{benchmarks_jar()}",
                           ROOT / "benchmarks/peers/rabbitmq/RabbitBacklog.java"]
        return
    program = programs(options, without=[REDIS])[name]
    with (limited(options.limit, 0) as container, tempfile.TemporaryDirectory() as folder,
          ShippedServer(name, [*container, *program], folder=pathlib.Path(folder), patience=PATIENCE_SECONDS) as server):
        try:
            yield server, java("QueueBacklog")
        except (Failure, OSError) as error:
            log = server.log.read_text()[-2000:] if server.log.exists() else ""  # a failed start has reported its log
            raise Failure(f"{error}\nexit status of the server: {server.process.poll()}\n{log}") from error


def prepare(options: argparse.Namespace) -> None:
    benchmarks_jar()
    if RABBITMQ in chosen("systems", options.systems, SYSTEMS):
        rabbitmq.program()
        peer_class_path("rabbitmq")


def measure(options: argparse.Namespace, figures: Figures) -> None:
    cases, systems = chosen("cases", options.cases, CASES), chosen("systems", options.systems, SYSTEMS)
    if options.jobs < MIN_JOBS:
        raise Failure(f"--jobs must be at least {MIN_JOBS}, was {options.jobs}")
    prepare(options)
    for case in cases:
        jobs = options.jobs if case == "plain" else options.jobs // 5
        for name in [*builds(options)] * (OURS in systems) + [RABBITMQ] * (RABBITMQ in systems and case in RABBITMQ_CASES):
            try:
                with started(options, name) as (server, program), Driver([*program, server.port, case, jobs]) as driver:
                    Run(figures, f"{case}, {jobs:,} jobs", name, server, driver).measure(jobs)
            except Failure as failure:
                figures.failures[f"{name}/{case}"] = str(failure)


def tables(figures: Figures) -> str:
    """A table for each case, and the reasons of the failures."""
    cases: dict[str, list[str]] = {}
    for row in figures.samples:
        cases.setdefault(row.partition(": ")[0], []).append(row)
    parts = [figures.table(rows).replace(f"| {case}: ", "| ").replace("|  |", f"| {case} |", 1) for case, rows in cases.items()]
    return "\n\n".join([*parts, *(f"`{name}` failed: {why}" for name, why in figures.failures.items())])
