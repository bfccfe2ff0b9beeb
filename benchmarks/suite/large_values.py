"""CPU time for values of 64 KiB to 4 MB, and for data that grows, beside Redis.

Large values: 20 clients work on random keys, 100 MB in all, with bytes that do not compress. Varying lengths are spread
evenly from half the size to one and a half times. An element or a job is removed right after it was added; Redis runs the
list commands in the row of jobs. Growth: redis-benchmark adds to an empty server, from 50 clients with pipelines of 10.
The servers take turns. The CPU time includes the kernel and garbage collection, but not JIT compilation.
"""
import random

from harness import OURS, REDIS
from harness.clients import RespClient, closed_loop, connected, random_bytes, with_value
from harness.figures import table, with_range
from harness.load import redis_benchmark
from harness.resp import command
from harness.servers import running

OPTIONS = {
    "seconds": (0.4, 0.02, "the length of a round"),
    "requests": (300_000, 1000, "requests of a round of growth"),
    "rounds": (3, 1, "rounds, after one that is ignored"),
    "only": ("", "", "a part of the names of the rows to measure"),
}
CLIENTS, DATA_BYTES = 20, 100_000_000
SIZES = {"64 KiB": 65_536, "100 KB": 100_000, "1 MB": 1_000_000, "4 MB": 4_000_000}
FIELDS = [word for number in range(5) for word in (f"field{number}", "x" * 100)]
GROWTH = {
    "`XADD` of 5 fields to a million keys": ["XADD", "key:__rand_int__", "*", *FIELDS],
    "`XADD` of 5 fields to one key": ["XADD", "key", "*", *FIELDS],
    "`HSET` of 5 fields to a million keys": ["HSET", "key:__rand_int__", *FIELDS],
}


def loads(size):
    """By name: the command that creates a key or None, the request for a key, and the lines of its replies."""
    data = random_bytes(size * 3 // 2)

    def string(key):
        return with_value(data[:size], b"SET", key)

    def varying(key):
        return with_value(data[:random.randint(size // 2, len(data))], b"SET", key)

    def field(key):
        return with_value(data[:size], b"HSET", key, b"field")

    def element(key):
        return [*with_value(data[:size], b"RPUSH", key), command("LPOP", key)]

    strings = {"`SET`": (string, string, 1), "`SET`, varying lengths": (varying, varying, 1),
               "`GET`": (string, lambda key: [command("GET", key)], 2)}
    others = {"`HSET`": (field, field, 1), "`RPUSH` and `LPOP`": (None, element, 3)}
    return strings | (others if size in (100_000, 1_000_000) else {})


def measure_load(row, keys, load, servers, options, figures):
    create, request, lines = load
    for server in servers:
        server.client.call("FLUSHALL", "SYNC")
        server.client.load(b"".join(create(key)) for key in keys if create)
    for number in range(-1, options.rounds):
        for server in servers:
            with connected(CLIENTS, lambda: RespClient(server.port, lambda: request(random.choice(keys)), lines)) as clients:
                cpu = server.warm_cpu()
                count = len(closed_loop(clients, options.seconds))
                if number >= 0:
                    figures.add(row, server.name, (server.warm_cpu() - cpu) / count * 1e6)


def measure_growth(row, words, servers, options, figures):
    for number in range(-1, options.rounds):
        for server in servers:
            cpu = server.warm_cpu()
            redis_benchmark(options, server, options.requests, "-P", 10, "-r", 1_000_000, *words)
            if number >= 0:
                figures.add(row, server.name, (server.warm_cpu() - cpu) / options.requests * 1e6)
            server.client.call("FLUSHALL", "SYNC")


def measure(options, figures):
    with running(options) as servers:
        for row, words in GROWTH.items():
            if options.only in row:
                measure_growth(row, words, servers, options, figures)
        for server in servers:  # for the JIT compiler
            redis_benchmark(options, server, options.requests // 20, "-t", "set,get", "-d", 70_000)
        for title, size in SIZES.items():
            keys = [b"key:%d" % number for number in range(DATA_BYTES // size)]
            for name, load in loads(size).items():
                if options.only in (row := f"{title}: {name}"):
                    measure_load(row, keys, load, servers, options, figures)


def tables(figures):
    return table(["µs of CPU time", OURS, REDIS, f"{OURS} / {REDIS}"], [
        [row, figures.cell(row, OURS), figures.cell(row, REDIS), with_range(figures.ratios(row, OURS, REDIS), "{:.2f}".format)]
        for row in figures.samples])
