"""What a million job groups cost."""
import argparse
import random
import time

from harness.figures import Figures
from harness.resp import command
from harness.servers import Server, free_port, metric

from . import start

QUEUE, SCRAPES = "hooks", 100
ROWS = PUT, PIPELINED, SCRAPE = "a put, µs of CPU time", "a put in a pipeline, µs of CPU time", "a scrape of `/metrics`, ms"


def cpu_per_put(server: Server, groups: int, count: int, is_pipelined: bool) -> float:
    """Puts jobs into random groups, and then cancels them, so that the groups keep their sizes."""
    puts = [("Q.PUT", QUEUE, "x", "GROUP", f"tenant-{random.randrange(groups)}") for _ in range(count)]
    first = int(server.client.call("Q.PUT", QUEUE, "x"))
    cpu = server.warm_cpu()
    if is_pipelined:
        server.client.load([command(*put) for put in puts])
    else:
        for put in puts:
            server.client.call(*put)
    cpu = server.warm_cpu() - cpu
    server.client.load(command("Q.CANCEL", QUEUE, id) for id in range(first, first + count + 1))
    return float(cpu / count * 1e6)


def scale(options: argparse.Namespace, figures: Figures, groups: int) -> None:
    port = free_port()
    with start(options, "1g", "--metrics-port", port) as server:
        server.client.load(command("Q.PUT", QUEUE, "x", "GROUP", f"tenant-{n}") for n in range(groups))
        count = int(options.seconds * 50_000)
        for is_warm in [False] * 2 + [True] * options.rounds:
            pipelined = cpu_per_put(server, groups, count, True)
            single = cpu_per_put(server, groups, count // 5, False)
            begin = time.perf_counter()
            for _ in range(SCRAPES):
                metric(port, "queues")
            if is_warm:
                figures.add(PUT, f"{groups:,} groups", single)
                figures.add(PIPELINED, f"{groups:,} groups", pipelined)
                figures.add(SCRAPE, f"{groups:,} groups", (time.perf_counter() - begin) / SCRAPES * 1000)


def measure(options: argparse.Namespace, figures: Figures) -> None:
    for groups in 1000, options.groups:
        scale(options, figures, groups)
