"""Workers in front of a mock API that limits requests and tokens."""
import argparse
import collections
import concurrent.futures
import random
import threading
import time

from harness.figures import Figures
from harness.resp import Connection, command

from . import start

QUEUE, WEIGHTS, WORKERS = "calls", (1, 2, 4), 16
REQUESTS, TOKENS, API_WINDOW_SECONDS = 200, 100_000, 1.0
WINDOW_SECONDS = 1.05  # a call reaches the API later than its delivery, and not always by the same time
MAX_TOKENS = {"small calls": 200, "large calls": 4000}
ROWS = CALLS, REFUSED, OF_REQUESTS, OF_TOKENS = (
    "calls of the API", "those that it has refused", "use of its limit on requests, %", "use of its limit on tokens, %")


class Api:
    """Refuses a call that would exceed either limit in a sliding window."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.accepted: list[tuple[float, int]] = []
        self.window = collections.deque[tuple[float, int]]()
        self.refused = 0

    def call(self, tokens: int) -> None:
        with self.lock:
            now = time.perf_counter()
            while self.window and self.window[0][0] <= now - API_WINDOW_SECONDS:
                self.window.popleft()
            if len(self.window) >= REQUESTS or tokens + sum(earlier for _, earlier in self.window) > TOKENS:
                self.refused += 1
                return
            self.window.append((now, tokens))
            self.accepted.append((now, tokens))
        time.sleep(0.02)


def work(client: Connection, api: Api, deadline: float) -> None:
    while time.perf_counter() < deadline:
        for _, id, tokens, _, delivery in client.call("Q.GET", QUEUE, "TIMEOUT", 100) or []:
            api.call(int(tokens))
            client.call("Q.DONE", QUEUE, id, "DELIVERY", delivery)


def run(options: argparse.Namespace, figures: Figures, name: str, max_tokens: int) -> None:
    with start(options, "256m") as server, concurrent.futures.ThreadPoolExecutor(WORKERS) as pool:
        client, api = server.client, Api()
        client.call("Q.CREATE", QUEUE, "GROUPLEASED", 0, "RATE", REQUESTS, "COSTRATE", TOKENS, "RATEWINDOW", round(WINDOW_SECONDS * 1000))
        for weight in WEIGHTS:
            client.call("Q.ALTERGROUP", QUEUE, weight, "WEIGHT", weight)
            costs = (random.randint(1, max_tokens) for _ in range(REQUESTS * (options.windows + 2)))
            client.load(command("Q.PUT", QUEUE, cost, "GROUP", weight, "COST", cost) for cost in costs)
        connections = [server.connect() for _ in range(WORKERS)]
        # The first window begins with an unused quota, so it does not count for the use.
        seconds, begin = options.windows * WINDOW_SECONDS, time.perf_counter() + WINDOW_SECONDS * 0.75
        for worker in [pool.submit(work, connection, api, begin + seconds) for connection in connections]:
            worker.result()
    counted = [tokens for at, tokens in api.accepted if begin <= at < begin + seconds]
    percent_per_window = 100 * API_WINDOW_SECONDS / seconds
    figures.add(CALLS, name, len(api.accepted) + api.refused)
    figures.add(REFUSED, name, api.refused)
    figures.add(OF_REQUESTS, name, len(counted) / REQUESTS * percent_per_window)
    figures.add(OF_TOKENS, name, sum(counted) / TOKENS * percent_per_window)


def measure(options: argparse.Namespace, figures: Figures) -> None:
    for name, max_tokens in MAX_TOKENS.items():
        run(options, figures, name, max_tokens)
