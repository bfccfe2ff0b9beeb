"""What one tenant's outage does to the others in a queue, and what a million job groups cost.

On a heap of 256 MB, 20 tenants each have a group with `GROUPDEAD HOLD`. One client puts a job of 2 KB for each, fetches them and ends them,
in pipelines. Then the jobs of one tenant fail, while a second client keeps putting for it as fast as the server accepts. After the outage,
its jobs are retried, and their order is checked. The second table runs on 1 GB, with one small job in each group.
"""
import argparse
import itertools
import random
import threading
import time

from harness import OURS
from harness.builds import programs
from harness.figures import Figures
from harness.resp import Connection, ErrorReply, command
from harness.servers import Server, free_port, metric

OPTIONS = {
    "seconds": (3.0, 0.2, "the length of a round"),
    "rounds": (3, 1, "rounds before and during the outage"),
    "limit": (10_000, 100, "GROUPSIZE"),
    "groups": (1_000_000, 2000, "the larger number of groups"),
}
QUEUE, DOWN = "hooks", "tenant-0"
HEALTHY = [f"tenant-{n}" for n in range(1, 20)]
PAYLOAD = "x" * 2048
BATCH = 100
OUTAGE_ROWS = BEFORE, DURING, ERRORS, BACKLOG, MISPLACED = (
    "others before the outage, jobs/s", "others during the outage, jobs/s", "puts of the others that failed",
    "jobs of the tenant that is down", "those that arrived out of order")
SCALE_ROWS = PUT, PIPELINED, SCRAPE = "a put, µs of CPU time", "a put in a pipeline, µs of CPU time", "a scrape of `/metrics`, ms"


def start(options: argparse.Namespace, heap: str, *settings: object) -> Server:
    return Server(OURS, ["env", f"MINI_REDIS_JAVA_OPTS=-Xmx{heap}", *programs(options)[OURS]], *settings)


def serve_others(client: Connection, seconds: float) -> tuple[float, int]:
    """Returns the jobs per second of the healthy tenants, and their errors. Each job of the other one dies."""
    puts = b"".join(command("Q.PUT", QUEUE, PAYLOAD, "GROUP", tenant, "NOWAIT") for tenant in HEALTHY)
    begin, done, errors = time.perf_counter(), 0, 0
    while time.perf_counter() - begin < seconds:
        errors += client.exchange(puts).count(b"-")
        ids = [job[1] for job in client.call("Q.GET", QUEUE, "COUNT", 20, "NOWAIT") or []]
        ends = (command("Q.DONE", QUEUE, id) if id.isdigit() else command("Q.FAIL", QUEUE, id, "DEAD") for id in ids)
        done += client.exchange(b"".join(ends)).count(b":1")
    return done / (time.perf_counter() - begin), errors


def keep_producing(server: Server, stop: threading.Event) -> None:
    """Puts numbered events for the tenant that is down, and repeats each batch until it is accepted."""
    with server.connect() as client:
        batches = itertools.count()
        batch = next(batches)
        while not stop.is_set():
            try:
                accepted = client.call("Q.MPUT", QUEUE, "GROUP", DOWN, "IDPREFIX", f"e{batch}.", "TIMEOUT", 100, "VALUES", BATCH, *[PAYLOAD] * BATCH)
            except ErrorReply:
                accepted = None
                stop.wait(0.1)
            batch = next(batches) if accepted else batch


def misplaced_after_retry(client: Connection) -> tuple[int, int]:
    """Ends the outage. Returns the number of the tenant's jobs, and of those that follow a later one."""
    client.call("Q.RETRY", QUEUE, "ALL", "GROUP", DOWN)
    arrived = []
    while jobs := client.call("Q.GET", QUEUE, "COUNT", BATCH, "LEASE", 0, "NOWAIT"):
        arrived += [tuple(map(int, job[1][1:].split("."))) for job in jobs if not job[1].isdigit()]
    return len(arrived), sum(a > b for a, b in itertools.pairwise(arrived))


def outage(options: argparse.Namespace, figures: Figures, name: str, limit: int) -> None:
    with start(options, "256m") as server:
        client = server.client
        client.call("Q.CREATE", QUEUE, "GROUPDEAD", "HOLD", "GROUPSIZE", limit)
        serve_others(client, 2 * options.seconds)
        for _ in range(options.rounds):
            figures.add(BEFORE, name, serve_others(client, options.seconds)[0])
        stop = threading.Event()
        producer = threading.Thread(target=keep_producing, args=(server, stop), daemon=True)
        producer.start()
        rounds = [serve_others(client, options.seconds) for _ in range(options.rounds)]
        stop.set()
        producer.join()
        for rate, _ in rounds:
            figures.add(DURING, name, rate)
        figures.add(ERRORS, name, sum(errors for _, errors in rounds))
        for row, sample in zip((BACKLOG, MISPLACED), misplaced_after_retry(client)):
            figures.add(row, name, sample)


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
            for _ in range(BATCH):
                metric(port, "queues")
            if is_warm:
                figures.add(PUT, f"{groups:,} groups", single)
                figures.add(PIPELINED, f"{groups:,} groups", pipelined)
                figures.add(SCRAPE, f"{groups:,} groups", (time.perf_counter() - begin) / BATCH * 1000)


def measure(options: argparse.Namespace, figures: Figures) -> None:
    outage(options, figures, f"`GROUPSIZE {options.limit}`", options.limit)
    outage(options, figures, "no limit", 0)
    for groups in 1000, options.groups:
        scale(options, figures, groups)


def tables(figures: Figures) -> str:
    return f"{figures.table(OUTAGE_ROWS)}\n\n{figures.table(SCALE_ROWS)}"
