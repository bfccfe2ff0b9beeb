"""What one tenant's import of flows does to the single flows of others."""
import argparse
import concurrent.futures
import itertools
import threading
import time

from harness import OURS, Failure
from harness.figures import Figures, percentile
from harness.resp import Connection, command
from harness.servers import Server
from suite.first_try import ShippedServer

from . import start

HEAP = "120m"  # what bin/mini-redis chooses in a container of 256 MiB
PARENTS, CHILDREN, IMPORTER = "documents", "chunks", "importer"
PAYLOAD, CHILDREN_PER_FLOW, BATCH = "x" * 100, 4, 100
PROBE_PAUSE_SECONDS, PATIENCE_SECONDS = 0.05, 30
ROWS = SECONDS, BEGUN, PROBES, MEDIAN, TAIL, SLOWEST, WHEN = (
    "the import, s", "the most flows that had begun", "single flows of other tenants", "a single flow: p50, ms", "a single flow: p99, ms",
    "the slowest one, ms", "the time of its put, s")


def work(client: Connection, stop: threading.Event) -> None:
    """Takes as many parents as children in each round, so that flows begin faster than they can end."""
    try:
        while not stop.is_set():
            parents, children = (client.call("Q.GET", queue, "COUNT", BATCH, "NOWAIT") or [] for queue in (PARENTS, CHILDREN))
            into = ("INTO", CHILDREN, "VALUES", CHILDREN_PER_FLOW, *[PAYLOAD] * CHILDREN_PER_FLOW)
            states = client.pipeline([command("Q.GATHER", PARENTS, job[1], "all", "DELIVERY", job[4], *into) for job in parents])
            finished = children + [job for job, state in zip(parents, states) if state == "leased"]
            client.pipeline([command("Q.DONE", job[0], job[1], "DELIVERY", job[4]) for job in finished])
            if not parents and not children:
                stop.wait(0.001)
    finally:
        stop.set()


def probe(client: Connection, stop: threading.Event) -> dict[float, float]:
    """Runs one flow after the other, each for a new tenant. Returns their milliseconds, by the times of their puts."""
    times: dict[float, float] = {}
    try:
        for number in itertools.count():
            begin = time.perf_counter()
            id = client.call("Q.PUT", PARENTS, PAYLOAD, "GROUP", f"tenant-{number}")
            while (job := client.fields("Q.JOB", PARENTS, id)) and job["state"] != "done":
                if time.perf_counter() - begin > PATIENCE_SECONDS:
                    raise Failure(f"a single flow has not finished in {PATIENCE_SECONDS} s: {job}")
                if stop.wait(0.002):
                    break
            times[begin] = (time.perf_counter() - begin) * 1000
            if stop.wait(PROBE_PAUSE_SECONDS):
                break
        return times
    finally:
        stop.set()


def run_import(server: Server, flows: int, stop: threading.Event) -> int:
    """Puts the flows, and waits for them. Other data grows by 2 MiB once they are put. Returns the most that had begun."""
    client, begun = server.client, 0
    for first in range(0, flows, BATCH):
        count = min(BATCH, flows - first)
        client.call("Q.MPUT", PARENTS, "GROUP", IMPORTER, "VALUES", count, *[PAYLOAD] * count)
    client.load(command("SET", f"other-{n}", "x" * 1024) for n in range(2048))
    while not stop.wait(0.1):
        group = client.fields("Q.INFO", PARENTS, "GROUP", IMPORTER)
        begun = max(begun, group["suspended"])
        if group["dead"]:
            raise Failure(f"{group['dead']} flows of the import have died")
        if not any(group[state] for state in ("ready", "delayed", "leased", "suspended")):
            break
    return begun


def measure(options: argparse.Namespace, figures: Figures) -> None:
    with start(options, HEAP, kind=ShippedServer) as server, concurrent.futures.ThreadPoolExecutor() as pool:
        for queue in PARENTS, CHILDREN:
            server.client.call("Q.CREATE", queue, "GROUPLEASED", 0)
        stop, begin = threading.Event(), time.perf_counter()
        worker, probes = pool.submit(work, server.connect(), stop), pool.submit(probe, server.connect(), stop)
        try:
            begun = run_import(server, options.flows, stop)
        finally:
            stop.set()
        seconds = time.perf_counter() - begin
        worker.result()
        times = probes.result()
    slowest, millis = max(times, key=times.__getitem__), list(times.values())
    samples = seconds, begun, len(times), percentile(millis, 50), percentile(millis, 99), times[slowest], slowest - begin
    for row, sample in zip(ROWS, samples):
        figures.add(row, OURS, sample)
