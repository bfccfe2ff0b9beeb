"""What a write costs with the append-only file on, beside Redis with the same settings.

This benchmark reads the CPU clock of the server's process around each run of redis-benchmark, so compilation and garbage
collection count. The servers take turns, and get the same number of requests. Rewrites are off. A put is `Q.PUT` here,
and `LPUSH` on Redis. Under `everysec`, only we answer a put after its fsync, so Redis runs that row with `always`.
"""
import argparse
import statistics
from typing import NamedTuple

from harness import OURS, REDIS
from harness.figures import Figures, span, table
from harness.load import redis_benchmark
from harness.servers import Server, running

OPTIONS = {
    "size": (100, 100, "the bytes of a value"),
    "rounds": (5, 1, "rounds"),
    "seconds": (1.0, 0.01, "the length of one run on Redis"),
}
USES_DISK = True
LOADS = ((1, 1), (50, 1), (50, 16))  # clients, pipeline
WARM_UPS = 3


class Row(NamedTuple):
    is_put: bool
    policy: str
    clients: int
    pipeline: int

    @property
    def waits_for_fsync(self) -> bool:
        return self.is_put or self.policy == "always"

    @property
    def name(self) -> str:
        load = "1 client" if self.clients == 1 else f"{self.clients} clients"
        pipeline = f", pipeline of {self.pipeline}" if self.pipeline > 1 else ""
        return f"{'put' if self.is_put else '`SET`'}, `{self.policy}`, {load}{pipeline}"

    @property
    def cpu(self) -> str:
        return f"{self.name}, µs"

    @property
    def rate(self) -> str:
        return f"{self.name}, writes/s"


ROWS = [Row(is_put, policy, *load) for is_put in (False, True) for policy in ("everysec", "always") for load in LOADS]


def run(options: argparse.Namespace, server: Server, row: Row, requests: int) -> tuple[float, float]:
    """Returns the CPU time of a write in microseconds, and the writes per second."""
    is_redis = server.name == REDIS
    server.client.call("CONFIG", "SET", "appendfsync", "always" if is_redis and row.waits_for_fsync else row.policy)
    server.client.call("DEL", "jobs")
    command = ["LPUSH" if is_redis else "Q.PUT", "jobs"] if row.is_put else ["SET", "key:__rand_int__"]
    batch = row.clients * row.pipeline
    requests = -(-requests // batch) * batch  # whole pipelines for all clients
    cpu, elapsed = redis_benchmark(
        options, server, requests, "-c", row.clients, "-P", row.pipeline, "-r", 100_000, *command, "v" * options.size)
    return cpu / requests * 1e6, requests / elapsed


def measure(options: argparse.Namespace, figures: Figures) -> None:
    with running(options, "--appendonly", "yes", "--auto-aof-rewrite-min-size", "1000gb") as servers:
        *ours, redis = servers
        for row in ROWS:
            trial = int(options.seconds * 2000 * row.pipeline) + 1
            requests = int(options.seconds * run(options, redis, row, trial)[1]) + 1
            for server in ours * WARM_UPS:
                run(options, server, row, requests)
            for _ in range(options.rounds):
                for server in servers:
                    cpu, rate = run(options, server, row, requests)
                    figures.add(row.cpu, server.name, cpu)
                    figures.add(row.rate, server.name, rate)


def mean_cpu(figures: Figures) -> str:
    return f"{statistics.geometric_mean(figures.multiple(row.cpu, OURS, REDIS) for row in ROWS):.2f}"


def phrases(figures: Figures) -> dict[str, str]:
    rates = (figures.multiple(row.rate, OURS, REDIS) for row in ROWS if row.waits_for_fsync)
    return {"cpu": mean_cpu(figures), "rates": span(rates)}


def tables(figures: Figures) -> str:
    def cell(figure: str) -> str:
        return f"{figures.cell(figure, OURS)} ({figures.multiple(figure, OURS, REDIS):.2f})"

    rows = [[row.name, cell(row.cpu), cell(row.rate)] for row in ROWS]
    head = ["Mini-Redis (as a multiple of Redis)", "µs of CPU time", "writes/s"]
    return str(table(head, [*rows, ["**geometric mean**", f"**{mean_cpu(figures)}**", ""]]))
