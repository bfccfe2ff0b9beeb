"""Commands per second of an embedded server with its defaults, to compare builds with --before.

The server runs from the embedded jar, in a JVM with default settings. The servers take turns under redis-benchmark.
"""
import contextlib

from harness.builds import java
from harness.embedded import embedded_class_paths
from harness.load import redis_benchmark
from harness.servers import Server

OPTIONS = {
    "requests": (20_000, 1000, "requests of one run without a pipeline; ten times as many with one"),
    "rounds": (7, 1, "rounds, after two that warm up"),
}
WARM_UP_ROUNDS = 2
LOADS = ((1, 1), (50, 1), (50, 16))  # clients, and commands in a pipeline
WORKLOADS = {
    "SET": ["-t", "SET"], "GET": ["-t", "GET"], "EVAL": ["EVAL", "return redis.call('incr', KEYS[1])", 1, "counter"]}


def measure(options, figures):
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(Server(name, java("EmbeddedHost", class_path=path)))
                   for name, path in embedded_class_paths(options).items()]
        for number in range(-WARM_UP_ROUNDS, options.rounds):
            for clients, pipeline in LOADS:
                requests = options.requests * (10 if pipeline > 1 else 1)
                for name, arguments in WORKLOADS.items():
                    for server in servers if number % 2 else reversed(servers):
                        _, seconds = redis_benchmark(
                            options, server, requests, "-c", clients, "-P", pipeline, "-r", 10_000, *arguments)
                        if number >= 0:
                            row = f"`{name}`, {clients} connected, pipeline of {pipeline}, commands/s"
                            figures.add(row, server.name, requests / seconds)
