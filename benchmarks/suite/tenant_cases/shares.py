"""The shares that tenants with different weights get of a queue's deliveries, and of their costs."""
import argparse
import collections
import concurrent.futures
import random

from harness.figures import Figures
from harness.resp import Connection, command

from . import start

WEIGHTS, WORKERS, MAX_COST = (1, 2, 4), 8, 100
ROWS = DUE, DELIVERIES, COSTS = "by its weight, %", "of the deliveries, %", "of the cost, with `COSTRATE`, %"


def work(client: Connection, queue: str, jobs: int) -> collections.Counter[int]:
    """Returns the cost of the jobs that it has done, by the weight of their tenant."""
    done = collections.Counter[int]()
    for _ in range(jobs):
        [(_, id, payload, _, delivery)] = client.call("Q.GET", queue)
        weight, cost = map(int, payload.split())
        done[weight] += cost
        client.call("Q.DONE", queue, id, "DELIVERY", delivery)
    return done


def measure(options: argparse.Namespace, figures: Figures) -> None:
    jobs = int(options.seconds * 1000)  # for each worker; no tenant runs out of them
    with start(options, "256m") as server, concurrent.futures.ThreadPoolExecutor(WORKERS) as pool:
        for row, queue, limit in (DELIVERIES, "plain", 0), (COSTS, "costly", 10**9):
            server.client.call("Q.CREATE", queue, "GROUPLEASED", 0, "COSTRATE", limit)
            for weight in WEIGHTS:
                server.client.call("Q.ALTERGROUP", queue, weight, "WEIGHT", weight)
                # The tenant with the least weight has the most expensive jobs.
                costs = (random.randint(1, MAX_COST // weight) if limit else 1 for _ in range(jobs * WORKERS))
                server.client.load(command("Q.PUT", queue, f"{weight} {cost}", "GROUP", weight, "COST", cost) for cost in costs)
            workers = [pool.submit(work, server.connect(), queue, jobs) for _ in range(WORKERS)]
            done = sum((worker.result() for worker in workers), collections.Counter[int]())
            for weight in WEIGHTS:
                figures.add(DUE, f"`WEIGHT {weight}`", 100 * weight / sum(WEIGHTS))
                figures.add(row, f"`WEIGHT {weight}`", 100 * done[weight] / sum(done.values()))
