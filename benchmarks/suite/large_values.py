"""CPU time for values of 14 KB to 4 MB, and for data that grows, beside Redis.

Large values: 20 clients work on random keys, 100 MB in all, with bytes that do not compress. Unless a row says
otherwise, lengths are spread evenly from half the size, but at least 64 KiB, to one and a half times.
An element or a job is removed right after it was added; Redis runs the list commands in the row of jobs.
Elements of 14 and 45 KB vary from half the size on. Their lists and streams have a backlog of 100 MB in all.
Growth: redis-benchmark adds to an empty server, from 50 clients with pipelines of 10.
The servers take turns. The CPU time includes the kernel and garbage collection, but not JIT compilation.
"""
import itertools, random, re, statistics

from harness import OURS, REDIS
from harness.clients import RespClient, closed_loop, connected, random_bytes, with_value
from harness.figures import span, table, with_range
from harness.load import redis_benchmark
from harness.resp import command
from harness.servers import running

OPTIONS = {
    "seconds": (0.5, 0.02, "the length of a round"),
    "requests": (200_000, 1000, "requests of a round of growth"),
    "rounds": (5, 1, "rounds, after a warm-up"),
    "only": ("", "", "a regular expression for the rows to measure"),
}
CLIENTS, DATA_BYTES, WARM_UPS = 20, 100_000_000, 4
BACKLOG = 20  # elements of a key
SIZES = {"14 KB": 14_000, "45 KB": 45_000, "64 KiB": 65_536, "100 KB": 100_000, "1 MB": 1_000_000, "4 MB": 4_000_000}
LIST, JOB = "`RPUSH` and `LPOP`", "`Q.PUT`, `Q.GET` and `Q.DONE`"
FIELDS = [word for number in range(5) for word in (f"field{number}", "x" * 100)]
GROWTH = {
    "`XADD` of 5 fields to a million keys": ["XADD", "key:__rand_int__", "MAXLEN", "~", 5, "*", *FIELDS],
    "`XADD` of 5 fields to one key": ["XADD", "key", "*", *FIELDS],
    "`HSET` of 5 fields to a million keys": ["HSET", "key:__rand_int__", *FIELDS],
}


def loads(size):
    """By name: the command that creates a key or None, and the request for a key."""
    data, numbers = random_bytes(size * 3 // 2), itertools.count()

    def value():
        return data[:random.randint(max(size // 2, 65_536), len(data))]

    def string(key):
        return with_value(data[:size], b"SET", key)

    def varying(key):
        return with_value(value(), b"SET", key)

    def transaction(key):
        return [command("MULTI"), *varying(key), command("EXEC")]

    def field(key):
        return with_value(value(), b"HSET", key, b"field")

    def element(key):
        return [*with_value(value(), b"RPUSH", key), command("LPOP", key)]

    def entry(key):
        return with_value(value(), b"XADD", key, b"MAXLEN", b"1", b"*", b"field")

    def job(key):
        name = b"job:%d" % next(numbers)
        return [command("Q.PUT", key, bytes(value()), "ID", name), command("Q.GET", key), command("Q.DONE", key, name)]

    return {"`SET`, one length": (string, string), "`GET`, one length": (string, lambda key: [command("GET", key)]),
            "`SET`": (varying, varying), "`SET` in `MULTI`": (varying, transaction), "`HSET`": (field, field),
            LIST: (None, element), "`XADD` with `MAXLEN`": (entry, entry), JOB: (None, job)}


def element_loads(size):
    """As `loads`, for elements of varying lengths in collections that stay."""
    data = random_bytes(size * 3 // 2)

    def write(*words):
        return with_value(data[:random.randint(size // 2, len(data))], *words)

    def field(key):
        return write(b"HSET", key, b"field%d" % random.randrange(BACKLOG))

    def fields(key):
        return [piece for number in range(BACKLOG) for piece in write(b"HSET", key, b"field%d" % number)]

    def element(key):
        return write(b"RPUSH", key)

    def entry(key):
        return write(b"XADD", key, b"MAXLEN", b"%d" % BACKLOG, b"*", b"field")

    def backlog(add):
        return lambda key: [piece for _ in range(BACKLOG) for piece in add(key)]

    return {"`HSET`": (fields, field),
            LIST: (backlog(element), lambda key: [*element(key), command("LPOP", key)]),
            "`XADD` with `MAXLEN`": (backlog(entry), entry)}


def prepared(server, keys, create, request):
    """Creates the keys, and returns what connects a client."""
    def connect():
        own = keys if create else [b"own:%d" % next(numbers)]
        return RespClient(server.port, lambda: request(random.choice(own)), lines)

    server.client.call("FLUSHALL", "SYNC")
    server.client.load(b"".join(create(key)) for key in keys if create)
    lines, numbers = server.client.exchange(b"".join(request(keys[0]))).count(b"\n"), itertools.cycle(range(CLIENTS))
    return connect


def measure_load(row, connects, options, figures):
    for number in range(-WARM_UPS, options.rounds):
        for server, connect in connects.items():
            if number < -1 and server.name == REDIS:
                continue
            with connected(CLIENTS, connect) as clients:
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
            if re.search(options.only, row):
                measure_growth(row, words, servers, options, figures)
        for server in servers:  # for the JIT compiler
            redis_benchmark(options, server, options.requests // 20, "-t", "set,get", "-d", 70_000)
        for title, size in SIZES.items():
            by_name, per_key = (loads(size), 1) if size >= 65_536 else (element_loads(size), BACKLOG)
            keys = [b"key:%d" % number for number in range(DATA_BYTES // size // per_key)]
            for name in by_name:
                if re.search(options.only, row := f"{title}: {name}"):
                    connects = {server: prepared(server, keys, *by_name[LIST if (name, server.name) == (JOB, REDIS) else name])
                                for server in servers}
                    measure_load(row, connects, options, figures)


def tables(figures):
    return table(["µs of CPU time", OURS, REDIS, f"{OURS} / {REDIS}"], [
        [row, figures.cell(row, OURS), figures.cell(row, REDIS), with_range(figures.ratios(row, OURS, REDIS), "{:.2f}".format)]
        for row in figures.samples])


def phrases(figures):
    """For the conclusions: the multiples of Redis's CPU time from 100 KB on."""
    titles = tuple(title for title, size in SIZES.items() if size >= 100_000)
    return {"span": span(statistics.median(figures.ratios(row, OURS, REDIS)) for row in figures.samples if row.startswith(titles))}
