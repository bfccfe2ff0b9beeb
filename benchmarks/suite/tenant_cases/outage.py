"""What one tenant's outage does to the others in a queue."""
import argparse
import itertools
import threading
import time

from harness.figures import Figures
from harness.resp import Connection, ErrorReply, command
from harness.servers import Server

from . import start

QUEUE, DOWN = "hooks", "tenant-0"
HEALTHY = [f"tenant-{n}" for n in range(1, 20)]
PAYLOAD = "x" * 2048
BATCH = 100
ROWS = BEFORE, DURING, ERRORS, BACKLOG, MISPLACED = (
    "others before the outage, jobs/s", "others during the outage, jobs/s", "puts of the others that failed",
    "jobs of the tenant that is down", "those that arrived out of order")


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


def measure(options: argparse.Namespace, figures: Figures) -> None:
    outage(options, figures, f"`GROUPSIZE {options.limit}`", options.limit)
    outage(options, figures, "no limit", 0)
