"""The CPU time of a delivery: with few and with many weighted groups, and in queues without weights."""
import argparse
import contextlib

from harness import OURS, REDIS, Failure
from harness.builds import programs
from harness.figures import Figures
from harness.resp import command
from harness.servers import Server

from . import start

FEW, MAX_WEIGHT, WARM_UP_ROUNDS = 10, 4, 2
ROWS = PLAIN, UNWEIGHTED, FEW_WEIGHTED, MANY_WEIGHTED = tuple(
    f"a delivery {case}, µs of CPU time"
    for case in ("without groups", f"with {FEW} groups", f"with {FEW} weighted groups", "with many weighted groups"))


def cpu_per_delivery(server: Server, queue: str, jobs: int, groups: int, is_weighted: bool) -> float:
    """Delivers half of a new queue's jobs in pipelines. A group has jobs in proportion to its weight, so none runs out."""
    client = server.client
    client.call("Q.CREATE", queue, "GROUPLEASED", 0, "LEASE", 0, "RESULTS", 0)
    weights = {f"tenant-{n}": 1 + n % MAX_WEIGHT if is_weighted else 1 for n in range(groups)}
    if is_weighted:
        client.load(command("Q.ALTERGROUP", queue, group, "WEIGHT", weight) for group, weight in weights.items())
    turn = [command("Q.PUT", queue, "x", "GROUP", group) for group, weight in weights.items() for _ in range(weight)]
    turn = turn or [command("Q.PUT", queue, "x")]
    client.load(turn * -(-2 * jobs // len(turn)))
    get, before, cpu = command("Q.GET", queue, "NOWAIT"), client.call("Q.LEN", queue), server.warm_cpu()
    client.load([get] * jobs)
    cpu = server.warm_cpu() - cpu
    if (delivered := before - client.call("Q.LEN", queue)) != jobs:
        raise Failure(f"{delivered} of {jobs} jobs were delivered")
    client.call("DEL", queue)
    return float(cpu / jobs * 1e6)


def measure(options: argparse.Namespace, figures: Figures) -> None:
    cases = {PLAIN: (0, False), UNWEIGHTED: (FEW, False), FEW_WEIGHTED: (FEW, True), MANY_WEIGHTED: (options.weighted, True)}
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(start(options, "1g", name=name)) for name in programs(options, without=(REDIS,))]
        for is_warm in [False] * WARM_UP_ROUNDS + [True] * options.rounds:
            for row, (groups, is_weighted) in cases.items():
                for server in servers:
                    if server.name == OURS or not is_weighted:  # the build of --before may lack weights
                        micros = cpu_per_delivery(server, "jobs", 5 * options.weighted, groups, is_weighted)
                        if is_warm:
                            figures.add(row, server.name, micros)
