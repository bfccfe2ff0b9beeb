"""A replication group beside etcd and Redis with two replicas: durable writes, linearizable reads, jobs, idle cost.

Each has three members on this machine, and acknowledges a write when two have fsynced it. Redis has appendfsync always,
and gets WAITAOF 1 1 0 with each write. Its replicas report an fsync only with the next write, or after a second, so it has
no rows for one client, and gets a further write whenever it is silent for 10 ms. It has no linearizable reads.

Each client has a connection to the leader and one request at a time; all run in one thread of this program, which limits
the highest rates. They write bytes that do not compress to random keys: 10,000, or 100 MB of them. A job is put, taken
and acknowledged in three round trips, on Redis in a stream. The groups take turns. The CPU time is the sum of all members,
with the kernel, garbage collection, snapshots and rewrites, but without JIT compilation.

Before that, one client writes 100 bytes to each new group from the moment when it has a leader, to show how it warms up.

The CPU time is the mean of the rounds, and includes work that follows a round, such as a snapshot. The percentiles of jobs
are those of one command. Values of 1 MB are not measured with 500 clients. Of etcd's settings, only the storage quota is raised.
"""
import contextlib, random, re, statistics, time

from harness import BEFORE, ETCD, OURS, REDIS
from harness.clients import closed_loop, connected, random_bytes
from harness.figures import number, span, table
from harness.groups import groups
from harness.servers import allow_connections

OPTIONS = {
    "seconds": (1.5, 0.05, "the length of a round; idle ones take three times as long"),
    "rounds": (5, 1, "rounds"),
    "warm-up": (20_000, 50, "writes of one client that warm up a JVM"),
    "new": (30.0, 0.3, "the seconds for which a new group is measured; 0 leaves that out"),
    "only": ("", "", "a regular expression for the rows to measure"),
}
USES_DISK = True
WRITES = {"100 bytes": (100, (1, 50, 500)), "10 KB": (10_000, (1, 50, 500)), "1 MB": (1_000_000, (1, 50))}
COLUMNS = RATE, CPU, P50, P99 = "per second", "µs of CPU", "p50, ms", "p99, ms"
IDLE = "idle, % of a core"
JOB_STEPS = 3
NEW, NEW_PERIODS = "a new group, 1 client, writes per second", (0, 1, 3, 10, 20, 30)  # the limits, in 30ths of --new


def keys(size):
    return [b"%d:%d" % (size, each) for each in range(min(10_000, 100_000_000 // size))]


def writer(size):
    names, value = keys(size), random_bytes(size)
    return lambda group, port: group.writer(port, lambda: random.choice(names), lambda: value)


def run(group, count, connect, **limit):
    """Returns the milliseconds of each request, the seconds of all, and their CPU seconds."""
    port = group.leader().port
    with connected(count, lambda: connect(group, port)) as clients:
        group.settle()
        cpu, begin = group.cpu(), time.perf_counter()
        times = closed_loop(clients, nudge=group.nudge, **limit)
        seconds = time.perf_counter() - begin
        group.settle()
        return times, seconds, group.cpu() - cpu


def loads():
    """Yields a title, the numbers of clients, the method that a group needs, and what connects a client."""
    for title, (size, counts) in WRITES.items():
        yield f"writes of {title}", counts, "writer", writer(size)
        if size == 100:
            yield "linearizable reads", counts, "reader", lambda group, port: group.reader(port, lambda: b"read")
            yield "jobs", (50,), "worker", lambda group, port: group.worker(port, b"x" * 100)


def measure_load(row, count, connect, steps, peers, options, figures):
    for group in peers:
        run(group, count, connect, seconds=options.seconds * (2 if group.name in (OURS, BEFORE) else 0.5))
    for group in peers * options.rounds:
        times, seconds, cpu = run(group, count, connect, seconds=options.seconds)
        figures.add(f"{row}: {RATE}", group.name, len(times) / steps / seconds)
        figures.add(f"{row}: {CPU}", group.name, cpu / len(times) * steps * 1e6)
        figures.add_percentiles(row, group.name, times)


def measure_new(group, options, figures):
    port, limits = group.leader().port, [options.new * limit / NEW_PERIODS[-1] for limit in NEW_PERIODS]
    with connected(1, lambda: writer(100)(group, port)) as clients:
        for begin, end in zip(limits, limits[1:]):
            times = closed_loop(clients, seconds=end - begin)
            figures.add(f"{NEW}: {begin:g} to {end:g} s", group.name, len(times) / sum(times) * 1000)


def measure_idle(peers, options, figures):
    for _ in range(options.rounds):
        before = [group.cpu() for group in peers]
        time.sleep(3 * options.seconds)
        for group, cpu in zip(peers, before):
            figures.add(IDLE, group.name, (group.cpu() - cpu) / (3 * options.seconds) * 100)


def measure(options, figures):
    allow_connections(2000)
    with contextlib.ExitStack() as stack:
        running = groups(options)
        for group in running:
            stack.enter_context(group)
            if options.new and group.name != REDIS:
                measure_new(group, options, figures)
        for group in running:
            run(group, 1, lambda _, port: group.writer(port, lambda: b"read", lambda: b"x" * 100), requests=1)
            if group.name in (OURS, BEFORE):
                run(group, 50, writer(100), requests=options.warm_up)
                run(group, 1, writer(100), requests=options.warm_up)
        for title, counts, method, connect in loads():
            for count in counts:
                row = f"{title}, {count} client{'s' * (count > 1)}"
                peers = [group for group in running if hasattr(group, method) and (count > 1 or group.name != REDIS)]
                if re.search(options.only, row):
                    measure_load(row, count, connect, JOB_STEPS if method == "worker" else 1, peers, options, figures)
        measure_idle(running, options, figures)


def tables(figures):
    """The CPU time is a mean, since a median would drop the rounds with a snapshot."""
    def cell(row, column, server):
        samples = figures.samples[f"{row}: {column}"][server]
        return number(statistics.mean(samples) if column == CPU else statistics.median(samples))

    rows = [row.removesuffix(f": {RATE}") for row in figures.samples if row.endswith(RATE)]
    lines = [[row if server == OURS else "", server, *(cell(row, column, server) for column in COLUMNS)]
             for row in rows for server in figures.servers(f"{row}: {RATE}")]
    new = [row for row in figures.samples if row.startswith(NEW)]
    return "\n\n".join([table(["", "", *COLUMNS], lines), *(figures.table(rows) for rows in (new, [IDLE]) if rows)])


def phrases(figures):
    """For the conclusions: our CPU time as a multiple of etcd's, and the rate of a new group in its first second."""
    def multiples(size):
        return span(statistics.mean(samples[OURS]) / statistics.mean(samples[ETCD])
                    for row, samples in figures.samples.items() if row.startswith(f"writes of {size}") and row.endswith(CPU))

    first = next(row for row in figures.samples if row.startswith(NEW))
    return {"small": multiples("100 bytes"), "large": multiples("1 MB"), "new": figures.cell(first, OURS),
            "warm": figures.cell(f"writes of 100 bytes, 1 client: {RATE}", OURS)}
