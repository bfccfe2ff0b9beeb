"""The memory of strings, hash fields, list elements and stream entries of 100 bytes to 256 KB, relative to Redis.

The sizes lie just below the size classes of Redis's allocator, where Redis wastes least. Varying lengths are spread evenly
from half the size to one and a half times. A sample is the growth of used_memory in a server that already has such data.
The table has the worst size of each row.
"""
import itertools, random, re

from harness import OURS, REDIS
from harness.clients import random_bytes
from harness.figures import table
from harness.resp import command
from harness.servers import running

OPTIONS = {
    "megabytes": (10, 1, "the data before a sample, and that of the sample"),
    "step": (3, 20, "measures every Nth size"),
    "only": ("", "", "a regular expression for the rows to measure"),
}
SIZES = [100] + [(quarters << shift) - 40 for shift in range(5, 16) for quarters in (5, 6, 7, 8)]
WRITES = {
    "`SET`": lambda key, number, value: command("SET", key, value),
    "`HSET`": lambda key, number, value: command("HSET", key, f"f{number}", value),
    "`RPUSH`": lambda key, number, value: command("RPUSH", key, value),
    "`LPUSH`": lambda key, number, value: command("LPUSH", key, value),
    "`XADD`": lambda key, number, value: command("XADD", key, "*", "f", value),
}
ALL = 1 << 30
SHAPES = {"one per key": (1, False), "4 per key": (4, False), "20 per key": (20, False), "one key": (ALL, False),
          "one key, varying lengths": (ALL, True)}
DATA = bytes(random_bytes(SIZES[-1] * 3 // 2))


def growth(server, write, size, per_key, varies, count):
    """The bytes of `count` elements, after as many others."""
    lengths = random.Random(size)
    commands = (write(f"key:{number // per_key}", number % per_key,
                      DATA[:lengths.randint(size // 2, size * 3 // 2) if varies else size]) for number in itertools.count())
    server.client.call("FLUSHALL", "SYNC")
    used = []
    for _ in range(2):
        server.client.load(itertools.islice(commands, count))
        used.append(int(server.info("used_memory")))
    return used[1] - used[0]


def measure(options, figures):
    with running(options) as servers:
        for (name, write), (shape, (per_key, varies)) in itertools.product(WRITES.items(), SHAPES.items()):
            row = f"{name}, {shape}"
            if re.search(options.only, row) and (name != "`SET`" or per_key == 1):
                for size in SIZES[::options.step]:
                    count = -(-options.megabytes * 1_000_000 // (size + 100) // 20) * 20
                    for server in servers:
                        figures.add(f"{row}: {size}", server.name, growth(server, write, size, per_key, varies, count) / count)


def worst(figures):
    """By row: the highest ratio, and its size."""
    rows = {}
    for sample in figures.samples:
        row, size = sample.split(": ")
        rows[row] = max(rows.get(row, (0, 0)), (figures.median(sample, OURS) / figures.median(sample, REDIS), int(size)))
    return rows


def tables(figures):
    return table(["", f"highest {OURS} / {REDIS}", "at bytes"],
                 [[row, f"{ratio:.2f}", f"{size:,}"] for row, (ratio, size) in worst(figures).items()])
